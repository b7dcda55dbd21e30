package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.net.security.Proof;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Turns the messages of one stream into signed batches. Not thread-safe. */
final class BatchWriter {
    /** The value of the {@link SignatureHeader} in the first message of a batch of several messages. */
    private static final byte[] BATCH_START = {};

    private final StreamId stream;
    private final Function<byte[], Proof> signer;
    private final MessageDigest digest = Sha256.create();

    /** @param signer signs {@link BatchSignature#signedContent} */
    BatchWriter(StreamId stream, Function<byte[], Proof> signer) {
        this.stream = stream;
        this.signer = signer;
    }

    /** Returns one view for each message in a buffer, which must contain only whole messages. */
    static List<ByteBuffer> split(ByteBuf messages) {
        ByteBuffer all = messages.nioBuffer();
        List<ByteBuffer> split = new ArrayList<>();
        for (int at = all.position(); at < all.limit(); ) {
            int length = MessageFormat.HEADER_BYTES + MessageFormat.bodyBytes(all.getInt(at));
            split.add(all.slice(at, length));
            at += length;
        }
        return split;
    }

    /**
     * Signs messages in as few batches as the limits of a {@link BatchSignature} allow.
     *
     * @param previousNumber the number of the message that precedes these in the stream
     * @param batches takes ownership of each batch
     */
    void write(long previousNumber, List<ByteBuffer> messages, Consumer<ByteBuf> batches) {
        for (int from = 0; from < messages.size(); ) {
            int to = from + 1;
            int bytes = messages.get(from).remaining();
            while (to < messages.size()
                    && to - from < BatchSignature.MESSAGES_MAX
                    && bytes + messages.get(to).remaining() <= BatchSignature.BYTES_MAX) {
                bytes += messages.get(to++).remaining();
            }
            batches.accept(signBatch(previousNumber + to, messages.subList(from, to), bytes));
            from = to;
        }
    }

    private ByteBuf signBatch(long lastNumber, List<ByteBuffer> messages, int bytes) {
        ByteBuffer digests = ByteBuffer.allocate(messages.size() * BatchSignature.DIGEST_BYTES);
        for (int i = 0; i < messages.size(); i++) {
            SignatureHeader.updateDigest(messages.get(i).duplicate(), digest);
            digests.put(SignatureHeader.finishDigest(digest, i == 0 || i == messages.size() - 1));
        }
        Proof proof = signer.apply(BatchSignature.signedContent(stream, lastNumber, digests.array()));
        byte[] signature = new BatchSignature(lastNumber, digests.array(), proof).encode();
        int capacity = bytes + SignatureHeader.addedBytesMax(BATCH_START) + SignatureHeader.addedBytesMax(signature);
        ByteBuf out = BufferPools.forMessage(capacity).directBuffer(capacity);
        for (int i = 0; i < messages.size(); i++) {
            if (i == messages.size() - 1) {
                SignatureHeader.write(messages.get(i), signature, out);
            } else if (i == 0) {
                SignatureHeader.write(messages.get(i), BATCH_START, out);
            } else {
                out.writeBytes(messages.get(i));
            }
        }
        return out;
    }
}
