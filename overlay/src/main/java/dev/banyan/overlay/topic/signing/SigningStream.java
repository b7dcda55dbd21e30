package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.OutgoingStream;
import dev.banyan.overlay.engine.live.PublisherListener;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.Proof;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Signs the messages of one local publisher if its topic requires that, and otherwise passes them on at once. Offsets
 * reported to the publisher exclude the signatures. Signing happens off the event loop. The messages that are queued
 * during one signing are signed together in the next.
 */
final class SigningStream implements OutgoingStream {
    /** The pause after a batch of several messages, unless the next batch is already half full. Isolated messages are not delayed. */
    private static final Duration PAUSE = Duration.ofMillis(1);

    /** A range of signed bytes in the log. {@code signatureBytes} is the size of all signatures before {@code to}. */
    private record Span(long from, long to, long signatureBytes) {}

    private final SignedStreams.Wiring wiring;
    private final SigningDirectory signingDirectory;
    private final PublisherListener listener;
    private final OutgoingStream delegate;

    /** Held while queued messages are passed on, to keep their order. Must be taken before this object's lock. */
    private final Object drainLock = new Object();

    private final List<ByteBuf> queued = new ArrayList<>();

    /** The spans that the stream has not yet reported as written. Bounded by the publisher's buffer. */
    private final Deque<Span> unwrittenSpans = new ArrayDeque<>(0);

    private int queuedBytes;

    /** The number of the last queued message for which a receipt is wanted; 0 for none. */
    private long receiptNumber;

    private boolean closing;
    private boolean failed;

    /** Whether {@link #drain} is pending or running. */
    private boolean isDraining;

    private boolean paused;
    private long lastMessageNumber;
    private long logEndOffset;
    private long signatureBytes;
    private long writtenSignatureBytes;

    SigningStream(LiveStreams streams, String topic, PublisherListener listener, SignedStreams.Wiring wiring) {
        this.wiring = wiring;
        this.signingDirectory = wiring.directory();
        this.listener = listener;
        synchronized (this) {
            this.delegate = streams.publish(topic, new StreamListener());
        }
    }

    @Override
    public StreamId stream() {
        return delegate.stream();
    }

    @Override
    public synchronized void write(ByteBuf messages) {
        if (failed) {
            messages.release();
        } else if (!isDraining
                && signingDirectory.ready().isDone()
                && !signingDirectory.requiresSignature(stream().topic())) {
            writeUnsigned(messages);
        } else {
            queued.add(messages);
            queuedBytes += messages.readableBytes();
            if (!isDraining) {
                isDraining = true;
                var _ = signingDirectory.ready().thenRunAsync(this::drain, ListenerThreads.POOL);
            } else if (queuedBytes >= BatchSignature.BYTES_MAX / 2) {
                resumeDraining();
            }
        }
    }

    /** Writes messages unsigned. They are still counted, because the topic may require signatures later. */
    private void writeUnsigned(ByteBuf messages) {
        for (int at = messages.readerIndex(); at < messages.writerIndex(); lastMessageNumber++) {
            at += MessageFormat.HEADER_BYTES + MessageFormat.bodyBytes(messages.getInt(at));
        }
        logEndOffset += messages.readableBytes();
        delegate.write(messages);
    }

    @Override
    public synchronized void requestReceipt(long messageNumber, long publisherEndOffset) {
        if (failed) {
            return;
        }
        if (isDraining) {
            receiptNumber = messageNumber;
        } else {
            delegate.requestReceipt(messageNumber, logEndOffset);
        }
    }

    @Override
    public void runAfter(Duration delay, Runnable task) {
        delegate.runAfter(delay, task);
    }

    @Override
    public synchronized void close() {
        closing = true;
        if (isDraining) {
            resumeDraining();
        } else {
            delegate.close();
        }
    }

    private synchronized void resumeDraining() {
        if (paused) {
            paused = false;
            ListenerThreads.POOL.execute(this::drain);
        }
    }

    private void drain() {
        synchronized (drainLock) {
            int signedCount = flushQueued();
            synchronized (this) {
                if (signedCount > 1 && !closing && queuedBytes < BatchSignature.BYTES_MAX / 2) {
                    paused = true;
                    delegate.runAfter(PAUSE, this::resumeDraining);
                } else if (!queued.isEmpty() || receiptNumber > 0) {
                    ListenerThreads.POOL.execute(this::drain);
                } else {
                    isDraining = false;
                    if (closing) {
                        delegate.close();
                    }
                }
            }
        }
    }

    /** Writes the queued messages to the stream, signed if required. Returns the number of messages that were signed. */
    private int flushQueued() {
        List<ByteBuf> taken;
        long receipt;
        synchronized (this) {
            taken = List.copyOf(queued);
            queued.clear();
            queuedBytes = 0;
            receipt = receiptNumber;
            receiptNumber = 0;
        }
        int signedCount = 0;
        if (!taken.isEmpty() && signingDirectory.requiresSignature(stream().topic())) {
            signedCount = signAndWrite(taken);
        } else {
            synchronized (this) {
                taken.forEach(this::writeUnsigned);
            }
        }
        synchronized (this) {
            if (receipt > 0 && !failed) {
                delegate.requestReceipt(receipt, logEndOffset);
            }
        }
        return signedCount;
    }

    private int signAndWrite(List<ByteBuf> taken) {
        List<ByteBuffer> messages = new ArrayList<>();
        List<ByteBuf> batches = new ArrayList<>();
        try {
            taken.forEach(bytes -> messages.addAll(BatchWriter.split(bytes)));
            new BatchWriter(stream(), this::signContent).write(lastMessageNumber, messages, batches::add);
            long bytes = batches.stream().mapToLong(ByteBuf::readableBytes).sum();
            synchronized (this) {
                signatureBytes +=
                        bytes - taken.stream().mapToLong(ByteBuf::readableBytes).sum();
                unwrittenSpans.add(new Span(logEndOffset, logEndOffset + bytes, signatureBytes));
                logEndOffset += bytes;
                lastMessageNumber += messages.size();
            }
            batches.forEach(delegate::write);
        } catch (RuntimeException | OutOfMemoryError e) {
            batches.forEach(ByteBuf::release);
            fail("its messages cannot be signed: " + e.getMessage());
        } finally {
            taken.forEach(ByteBuf::release);
        }
        return messages.size();
    }

    /** Signs a {@link BatchSignature#signedContent}, and records the certificate if the topic is stored. Blocks briefly. */
    private Proof signContent(byte[] content) {
        String node = stream().publisher().name();
        Proof proof = wiring.signatures().sign(MessageSignatures.Kind.TOPIC, wiring.group(), node, content);
        CompletableFuture<?> received = signingDirectory.received();
        if ((received.isDone() || lastMessageNumber == 0) && !signingDirectory.hasRecorded(node, proof.signer())) {
            // The first message may be signed before the records arrive, and may also be the last.
            var _ = received.thenRun(() -> recordIfStored(proof.signer()));
        }
        return proof;
    }

    private void recordIfStored(X509Certificate certificate) {
        if (signingDirectory.isRestrictedSomewhere(stream().topic())) {
            var _ = wiring.isStored().apply(stream().topic()).thenAccept(stored -> {
                if (stored) {
                    signingDirectory.recordCertificate(certificate);
                }
            });
        }
    }

    /** Ends the stream, and tells the publisher on the event loop. */
    synchronized void fail(String reason) {
        if (markFailed()) {
            delegate.close();
            delegate.runAfter(Duration.ZERO, () -> listener.failed(reason));
        }
    }

    /** Discards the queued messages. Returns false if the stream had failed before. */
    private synchronized boolean markFailed() {
        queued.forEach(ByteBuf::release);
        queued.clear();
        queuedBytes = 0;
        receiptNumber = 0;
        boolean isFirst = !failed;
        failed = true;
        return isFirst;
    }

    /** Converts an offset of the log to the publisher's offset, which excludes signatures. Messages count as written only together with their signature. */
    private synchronized long toPublisherOffset(long offset) {
        while (!unwrittenSpans.isEmpty() && unwrittenSpans.element().to() <= offset) {
            writtenSignatureBytes = unwrittenSpans.remove().signatureBytes();
        }
        return Math.min(
                        offset,
                        unwrittenSpans.isEmpty()
                                ? offset
                                : unwrittenSpans.element().from())
                - writtenSignatureBytes;
    }

    private final class StreamListener implements PublisherListener {
        @Override
        public void written(long offset) {
            listener.written(toPublisherOffset(offset));
        }

        @Override
        public void receipt(LiveEffect.ReceiptReady receipt) {
            listener.receipt(receipt);
        }

        @Override
        public void subscriberCountChanged(int members) {
            listener.subscriberCountChanged(members);
        }

        @Override
        public void leaving(String reason) {
            listener.leaving(reason);
            synchronized (drainLock) {
                flushQueued();
            }
        }

        @Override
        public void failed(String reason) {
            if (markFailed()) {
                listener.failed(reason);
            }
        }
    }
}
