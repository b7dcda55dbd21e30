package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.net.security.Proof;
import java.nio.ByteBuffer;

/**
 * A publisher's signature of consecutive messages. It lists their digests, so that each message can be verified without
 * the others. It includes the certificates, so that the signature can be verified for as long as the messages exist.
 *
 * @param last the number of the last message, which carries the signature
 * @param digests the SHA-256 of each message, in order
 * @param proof the signature itself, with the certificates
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
record BatchSignature(long last, byte[] digests, Proof proof) {
    static final int DIGEST_BYTES = 32;

    /** Chosen so that a batch's digests fill at most half of the largest message header that Banyan 0.3.0 accepts. */
    static final int MESSAGES_MAX = 1024;

    /** The size limit of a batch, which recipients buffer until its signature arrives. A lone message may be larger. */
    static final int BYTES_MAX = 512 << 10;

    private static final int VERSION = 1;

    /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
    static BatchSignature decode(ByteBuffer value) {
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        FieldReader in = new FieldReader(bytes);
        if (in.number() != VERSION) {
            throw new IllegalArgumentException("unknown version");
        }
        BatchSignature signature = new BatchSignature(in.number(), in.bytes(), Proof.decode(in.bytes()));
        int count = signature.count();
        if (in.hasMore()
                || count < 1
                || count > MESSAGES_MAX
                || signature.digests.length % DIGEST_BYTES != 0
                || signature.last < count) {
            throw new IllegalArgumentException("invalid length");
        }
        return signature;
    }

    byte[] encode() {
        return new FieldWriter()
                .number(VERSION)
                .number(last)
                .bytes(digests)
                .bytes(proof.encode())
                .toBytes();
    }

    /** Returns the content to sign. The signature also covers the cluster, the group and the publisher's node name. */
    static byte[] signedContent(StreamId stream, long last, byte[] digests) {
        return new FieldWriter()
                .text(stream.topic())
                .number(stream.publisher().incarnation())
                .number(stream.number())
                .number(last)
                .bytes(Sha256.create().digest(digests))
                .toBytes();
    }

    int count() {
        return digests.length / DIGEST_BYTES;
    }

    long first() {
        return last - count() + 1;
    }

    /** The digest of the message at an index of the batch. */
    ByteBuffer digest(int index) {
        return ByteBuffer.wrap(digests, index * DIGEST_BYTES, DIGEST_BYTES);
    }
}
