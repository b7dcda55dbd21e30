package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.SharedMessages;
import dev.banyan.overlay.net.security.MessageSignatures;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the authentic messages in the untrusted bytes of one stream. It holds messages until the {@link BatchSignature} that follows them
 * arrives, and identifies them by their digests, so a message that a relay inserts displaces no authentic one. Its memory grows with the
 * bytes received, not with the length that a header claims. No clock, no IO; not thread-safe.
 */
public final class BatchReader {
    /** Verifies signatures, and receives the results. */
    interface Owner {
        /**
         * Returns the reason for rejecting a batch; empty to accept it.
         *
         * @param micros the publication time of its last message
         */
        Optional<Refusal> refusal(BatchSignature signature, long micros);

        /** Receives the messages of an accepted batch, as runs of consecutive messages. There is one run unless some are missing. */
        void accepted(List<AuthenticMessages> runs);

        void rejected(int count, String reason);
    }

    static final String UNSIGNED =
            "it is not signed; its publisher had not learned of banyan.topic.from, or a member has forged it";

    /** Leaves room for a full batch, and for as many messages again that a relay has inserted. */
    private static final int HELD_MESSAGES_MAX = 2 * BatchSignature.MESSAGES_MAX;

    private static final byte[] NO_BYTES = {};

    private record Held(int offset, int length, ByteBuffer digest, boolean beginsBatch) {}

    private final Owner owner;
    private final MessageDigest digest = Sha256.create();
    private final List<Held> held = new ArrayList<>();
    private byte[] buffer = NO_BYTES;
    private int filledBytes;

    /** The offset in the buffer at which the incomplete message begins. */
    private int scannedBytes;

    /** The remaining bytes of a message that is being dropped. */
    private long skipBytes;

    /** The size of the last run of authentic messages; used to size the next buffer, so that it need not grow. */
    private int expectedBytes;

    private long number;
    /** Whether the next message must begin a batch, and is rejected at once if it has no {@link SignatureHeader}. */
    private boolean atBatchStart = true;

    private boolean malformed;

    BatchReader(Owner owner) {
        this.owner = owner;
    }

    /** Continues after message number {@code after}. Keeps the held messages only if that equals {@link #number()}. */
    public void restartAfter(long after) {
        if (after != number || malformed) {
            held.clear();
            atBatchStart = after == 0;
        }
        number = after;
        filledBytes = scannedBytes;
        skipBytes = 0;
        malformed = false;
        compact();
    }

    /** The number of the last message that was read or dropped, counted from the sender's unverified position. */
    public long number() {
        return number;
    }

    /** The number of whole messages that wait for a signature. */
    public int heldCount() {
        return held.size();
    }

    /** Rejects the held messages as unsigned. Call when no more bytes will follow. */
    public void end() {
        rejectAll(UNSIGNED);
    }

    /**
     * Whether messages are held with no sign that a signature will follow: none has the {@link SignatureHeader}, and no
     * incomplete message remains. Unsigned messages are held if reading starts in the middle of a stream.
     */
    boolean holdsMessagesOutsideBatch() {
        return !held.isEmpty() && filledBytes == scannedBytes && held.stream().noneMatch(Held::beginsBatch);
    }

    /** The body length that the incomplete message claims; 0 if no header of one has arrived. */
    int incompleteBodyBytes() {
        return filledBytes - scannedBytes < MessageFormat.HEADER_BYTES
                ? 0
                : MessageFormat.bodyBytes(ByteBuffer.wrap(buffer).getInt(scannedBytes));
    }

    int bufferCapacityBytes() {
        return buffer.length;
    }

    /** As {@link #add(byte[], int, int)}, but keeps the array of a shared message instead of copying it. */
    void add(ByteBuf bytes) {
        if (filledBytes == 0 && skipBytes == 0 && !malformed && SharedMessages.canKeepArray(bytes)) {
            buffer = bytes.array();
        }
        add(bytes.array(), bytes.arrayOffset() + bytes.readerIndex(), bytes.readableBytes());
    }

    /** Takes a copy of the next bytes, which may begin and end within a message. */
    @SuppressWarnings("ReferenceEquality") // detects an array that is kept instead of copied
    public void add(byte[] bytes, int offset, int length) {
        int skipped = (int) Math.min(skipBytes, length);
        skipBytes -= skipped;
        if (malformed) {
            return;
        }
        int addedBytes = length - skipped;
        if (filledBytes + addedBytes > buffer.length) {
            buffer = Arrays.copyOf(
                    buffer,
                    Math.max(filledBytes + addedBytes, Math.max(2 * filledBytes, expectedBytes + expectedBytes / 4)));
        }
        if (bytes != buffer) {
            System.arraycopy(bytes, offset + skipped, buffer, filledBytes, addedBytes);
        }
        filledBytes += addedBytes;
        ByteBuffer view = ByteBuffer.wrap(buffer);
        while (filledBytes - scannedBytes >= MessageFormat.HEADER_BYTES) {
            int body = MessageFormat.bodyBytes(view.getInt(scannedBytes));
            if (body > MessageFormat.BODY_BYTES_MAX) {
                malformed = true;
                rejectAll("its stream is malformed; a member has forged or altered it");
            } else if (body <= filledBytes - scannedBytes - MessageFormat.HEADER_BYTES) {
                readMessage(view, MessageFormat.HEADER_BYTES + body);
            } else {
                break;
            }
        }
        compact();
    }

    /** Rejects all that is held, including the rest of an incomplete message. */
    void rejectAll(String reason) {
        int count = held.size();
        held.clear();
        atBatchStart = false;
        if (filledBytes - scannedBytes >= MessageFormat.HEADER_BYTES) {
            skipBytes = (long) MessageFormat.HEADER_BYTES + incompleteBodyBytes() - (filledBytes - scannedBytes);
            filledBytes = scannedBytes;
            number++;
            count++;
        }
        compact();
        if (count > 0) {
            owner.rejected(count, reason);
        }
    }

    private void readMessage(ByteBuffer view, int length) {
        ByteBuffer header = SignatureHeader.updateDigest(view.slice(scannedBytes, length), digest);
        Held message = new Held(
                scannedBytes,
                length,
                ByteBuffer.wrap(SignatureHeader.finishDigest(digest, header != null)),
                header != null);
        scannedBytes += length;
        number++;
        if (header != null && header.hasRemaining()) {
            endBatch(message, header);
        } else if (header == null && atBatchStart) {
            owner.rejected(1, UNSIGNED);
        } else {
            atBatchStart = false;
            held.add(message);
            if (held.size() > HELD_MESSAGES_MAX) {
                held.subList(0, BatchSignature.MESSAGES_MAX).clear();
                owner.rejected(BatchSignature.MESSAGES_MAX, UNSIGNED);
            }
        }
    }

    private void endBatch(Held last, ByteBuffer header) {
        BatchSignature signature;
        try {
            signature = BatchSignature.decode(header);
        } catch (IllegalArgumentException e) {
            owner.rejected(1, "its signature is malformed");
            return;
        }
        Refusal refusal = signature.digest(signature.count() - 1).equals(last.digest())
                ? owner.refusal(signature, microsOf(last)).orElse(null)
                : Refusal.of(MessageSignatures.Verdict.FORGED);
        if (refusal != null && refusal.mayBeForged()) {
            owner.rejected(1, refusal.reason());
            return;
        }
        @Nullable Held[] batch = takeSignedMessages(signature);
        batch[batch.length - 1] = last;
        if (refusal != null) {
            atBatchStart = held.isEmpty();
            owner.rejected((int) Arrays.stream(batch).filter(Objects::nonNull).count(), refusal.reason());
            return;
        }
        int uncoveredCount = held.size();
        held.clear();
        atBatchStart = true;
        if (uncoveredCount > 0) {
            owner.rejected(uncoveredCount, "no signature covers it; a member has forged or altered it");
        }
        owner.accepted(runs(signature.first(), batch));
    }

    /** Removes the held messages that a signature lists, and returns them by their index in the batch. */
    private @Nullable Held[] takeSignedMessages(BatchSignature signature) {
        @Nullable Held[] batch = new @Nullable Held[signature.count()];
        int index = batch.length - 2;
        while (index >= 0 && !held.isEmpty() && held.getLast().digest().equals(signature.digest(index))) {
            batch[index--] = held.removeLast();
        }
        if (index >= 0 && !held.isEmpty()) {
            Map<ByteBuffer, Deque<Held>> byDigest = new HashMap<>();
            held.forEach(message -> byDigest.computeIfAbsent(message.digest(), _ -> new ArrayDeque<>())
                    .add(message));
            for (; index >= 0; index--) {
                Deque<Held> sameDigest = byDigest.get(signature.digest(index));
                batch[index] = sameDigest == null ? null : sameDigest.pollLast();
            }
            held.removeAll(new HashSet<>(Arrays.asList(batch)));
        }
        return batch;
    }

    private List<AuthenticMessages> runs(long first, @Nullable Held[] batch) {
        List<AuthenticMessages> runs = new ArrayList<>();
        List<Held> run = new ArrayList<>();
        for (int index = 0; index <= batch.length; index++) {
            Held message = index < batch.length ? batch[index] : null;
            if (message != null) {
                run.add(message);
            } else if (!run.isEmpty()) {
                runs.add(join(first + index - 1, run));
                run.clear();
            }
        }
        return runs;
    }

    /** Concatenates a run, copying only if its messages are not adjacent. A view stays valid, because {@link #compact} replaces the buffer. */
    private AuthenticMessages join(long last, List<Held> run) {
        ByteBuffer view = ByteBuffer.wrap(buffer);
        int start = run.getFirst().offset();
        int length = 0;
        long micros = Long.MIN_VALUE;
        boolean isAdjacent = true;
        for (Held message : run) {
            isAdjacent &= message.offset() == start + length;
            length += message.length();
            micros = Math.max(micros, view.getLong(message.offset() + Integer.BYTES));
        }
        ByteBuffer bytes = isAdjacent ? view.slice(start, length) : ByteBuffer.allocate(length);
        if (!isAdjacent) {
            run.forEach(message -> bytes.put(buffer, message.offset(), message.length()));
            bytes.flip();
        }
        expectedBytes = run.size() == 1 ? 0 : Math.min(length, BatchSignature.BYTES_MAX);
        return new AuthenticMessages(last - run.size() + 1, last, micros, bytes);
    }

    private long microsOf(Held message) {
        return ByteBuffer.wrap(buffer).getLong(message.offset() + Integer.BYTES);
    }

    /** Frees the bytes before the first message that is still needed. */
    private void compact() {
        int from = held.isEmpty() ? scannedBytes : held.getFirst().offset();
        if (from > 0 || filledBytes == 0) {
            buffer = from == filledBytes ? NO_BYTES : Arrays.copyOfRange(buffer, from, filledBytes);
            filledBytes -= from;
            scannedBytes -= from;
            held.replaceAll(message ->
                    new Held(message.offset() - from, message.length(), message.digest(), message.beginsBatch()));
        }
    }
}
