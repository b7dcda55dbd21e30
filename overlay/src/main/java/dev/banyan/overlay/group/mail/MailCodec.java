package dev.banyan.overlay.group.mail;

import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.actor.MessageSchema;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.protocol.TreeMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Encodes and decodes the frames of mail links, which carry the control messages. No frame
 * contains the name or address of its sender: both come from the link's verified handshake. Thread-safe.
 */
final class MailCodec {
    /** Frame type: name length (1 byte), group name, the sender's and recipient's incarnations (8 bytes each), a tree message in CBOR. */
    static final int TREE = FrameTypes.TREE_FIRST;

    /** Frame type: a {@link SeedMessage} in CBOR. */
    static final int SEED = FrameTypes.TREE_FIRST + 1;

    /** The highest allowed {@code banyan.link.control-frame-limit}; links enforce the configured one. */
    private static final int BYTES_MAX = 4 << 20;

    private static final CborCodec<TreeMessage> TREE_MESSAGES = CborCodec.ofTreeMessages(BYTES_MAX);

    private static final CborCodec<SeedMessage> SEED_MESSAGES = new CborCodec<>(
            SeedMessage.class,
            new MessageSchema(
                    List.of(
                            new MessageSchema.Kind(SeedMessage.Introduce.class, "E.Introduce"),
                            new MessageSchema.Kind(SeedMessage.Check.class, "E.Check"),
                            new MessageSchema.Kind(SeedMessage.DialBack.class, "E.DialBack"),
                            new MessageSchema.Kind(SeedMessage.Introduction.class, "E.Introduction"),
                            new MessageSchema.Kind(SeedMessage.RetryLater.class, "E.RetryLater")),
                    List.of()),
            BYTES_MAX);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Encoded(int type, byte[] payload) {}

    /** A decoded frame of type {@link #TREE}. */
    record Envelope(String group, long fromIncarnation, long toIncarnation, TreeMessage message) {}

    private MailCodec() {}

    static Encoded encode(String group, TreeMail mail) {
        byte[] groupName = group.getBytes(StandardCharsets.US_ASCII);
        byte[] message = TREE_MESSAGES.encode(mail.message());
        ByteBuffer payload = ByteBuffer.allocate(1 + groupName.length + 2 * Long.BYTES + message.length)
                .put((byte) groupName.length)
                .put(groupName)
                .putLong(mail.from().incarnation())
                .putLong(mail.to().incarnation())
                .put(message);
        return new Encoded(TREE, payload.array());
    }

    static Encoded encode(SeedMessage message) {
        return new Encoded(SEED, SEED_MESSAGES.encode(message));
    }

    /** @throws IOException if the payload is malformed, or of an unknown kind */
    static Envelope decodeEnvelope(byte[] payload) throws IOException {
        int groupNameLength = payload.length == 0 ? 0 : Byte.toUnsignedInt(payload[0]);
        if (payload.length <= 1 + groupNameLength + 2 * Long.BYTES) {
            throw new IOException("truncated tree message of " + payload.length + " bytes");
        }
        String group = new String(payload, 1, groupNameLength, StandardCharsets.US_ASCII);
        ByteBuffer rest = ByteBuffer.wrap(payload).position(1 + groupNameLength);
        long from = rest.getLong();
        long to = rest.getLong();
        if (from < 0 || to < 0) {
            throw new IOException("negative incarnation in a tree message");
        }
        byte[] message = new byte[rest.remaining()];
        rest.get(message);
        return new Envelope(group, from, to, TREE_MESSAGES.decode(message));
    }

    /** @throws IOException if the payload is malformed, or of an unknown kind */
    static SeedMessage decodeSeedMessage(byte[] payload) throws IOException {
        return SEED_MESSAGES.decode(payload);
    }
}
