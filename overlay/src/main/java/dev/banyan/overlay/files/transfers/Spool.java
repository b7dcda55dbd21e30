package dev.banyan.overlay.files.transfers;

import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.storage.SpaceClaim;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.bulk.disk.ScratchFile;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.actor.NodeActors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Buffers piped input in a file, so that members can request chunks again. The transfer starts with the first complete chunk; shorter
 * input is sent as an ordinary file. The file is unlinked, so it disappears however the process ends.
 */
final class Spool {
    /**
     * The preferred chunk size. Smaller chunks would start sooner with slow input, but add overhead to long input.
     * The size must not depend on the speed of the input, or a repeated send could not resume.
     */
    private static final int CHUNK_BYTES = 256 * 1024;

    private static final long TRANSFER_BYTES_MAX = (long) TransferHeader.CHUNKS_MAX * TransferHeader.CHUNK_BYTES_MAX;

    private static final int READ_BYTES = 64 * 1024;

    /** Input stays in memory until it has this size or is 250 ms old, as only large writes bypass the page cache. */
    private static final int WRITE_BYTES = 2 << 20;

    private static final Executor AFTER_WRITE_DELAY = CompletableFuture.delayedExecutor(
            250, TimeUnit.MILLISECONDS, new ThreadPerTaskExecutor(new DefaultThreadFactory("banyan-spool", true)));
    private static final ByteString FLUSH = ByteString.emptyByteString();

    /** How long a transfer that has closed the spool file may take to report why it ended. */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(30);

    private final SpoolSettings settings;
    private final long bytesMax;
    private final int chunkBytes;
    private final DiskBudget budget;

    /** Starts transfers; called on any thread, which it may block. */
    interface Sender {
        /** Starts a piped transfer, when the first chunk is complete and the input has not ended. */
        OutgoingTransfer begin(StreamedFile stream);

        /** Starts an ordinary transfer, when the input has ended within the first chunk. */
        OutgoingTransfer begin(SourceFile whole);
    }

    Spool(SpoolSettings settings, int chunkBytesMax, DiskBudget budget) {
        this.budget = budget;
        this.settings = settings;
        this.bytesMax = Math.min(settings.bytesMax(), TRANSFER_BYTES_MAX);
        this.chunkBytes = TransferHeader.chunkBytesFor(bytesMax, Math.min(CHUNK_BYTES, chunkBytesMax));
    }

    long bytesMax() {
        return bytesMax;
    }

    int chunkBytes() {
        return chunkBytes;
    }

    /**
     * Consumes the input as fast as the disk allows.
     *
     * @param name the transfer's name, for error messages
     * @param system runs the stream
     * @return completes at the end of the input, or fails with an {@link OverlayException}
     */
    CompletionStage<OutgoingTransfer> consume(
            String name, Source<ByteString, ?> content, NodeActors system, Sender sender) {
        SpooledInput input;
        try {
            input = new SpooledInput(name, sender);
        } catch (OverlayException e) {
            return CompletableFuture.failedStage(e);
        }
        CompletionStage<SpooledInput> written = content.limitWeighted(bytesMax, bytes -> (long) bytes.size())
                .concatLazy(Source.single(FLUSH))
                .via(input.killSwitch.flow())
                .runWith(
                        Sink.<SpooledInput, ByteString>fold(input, SpooledInput::write)
                                .withAttributes(ActorAttributes.dispatcher(
                                                ActorAttributes.IODispatcher().dispatcher())
                                        .and(Attributes.inputBuffer(4, 4))),
                        system.system());
        return ListenerThreads.detach(written)
                .handle((_, failure) ->
                        failure == null ? CompletableFuture.completedStage(input.end()) : input.fail(failure))
                .thenCompose(sent -> sent);
    }

    /**
     * Like {@link #consume(String, Source, NodeActors, Sender)}, but reads on this thread.
     *
     * @throws OverlayException if the input or its transfer fails
     */
    OutgoingTransfer consume(String name, InputStream content, Sender sender) {
        SpooledInput input = new SpooledInput(name, sender);
        try {
            byte[] buffer = new byte[READ_BYTES];
            long total = 0;
            for (int count = content.read(buffer); count >= 0 && !input.isOver(); count = content.read(buffer)) {
                total += count;
                if (total > bytesMax) {
                    throw new StreamLimitReachedException(bytesMax);
                }
                input.write(ByteString.fromArrayUnsafe(buffer, 0, count));
            }
            input.write(FLUSH);
        } catch (Throwable e) {
            return Await.result(input.fail(e), FAILURE_TIMEOUT);
        }
        return input.end();
    }

    /**
     * Creates an empty file that only this user can read.
     *
     * @param name the transfer's name, for error messages
     * @throws OverlayException if it cannot be created
     */
    FileChannel createFile(String name) {
        return create(name, 0).channel();
    }

    private ScratchFile create(String name, long directIoBytesMax) {
        try {
            return ScratchFile.create(directory(), ".spool", directIoBytesMax);
        } catch (IOException e) {
            throw sendFailure(name, "cannot create a spool file (banyan.bulk.spool.directory): " + e, e);
        }
    }

    private Path directory() {
        return settings.directory().orElseGet(Scratch::directory);
    }

    /** One stream, from its first byte to its end. Thread-safe, because a timer writes while the input pauses. */
    private final class SpooledInput {
        private final String name;
        private final StreamedFile file;
        private final Sender sender;
        private final SpaceClaim diskClaim;
        /** Ends the stream when its transfer has ended. */
        private final SharedKillSwitch killSwitch;

        /** Reused, because new buffers would survive young collections until written, and fill the old generation. */
        private final ByteBuf writeBuffer = Unpooled.buffer();

        private boolean isTimerSet;
        private @Nullable Exception timerFailure;
        private @Nullable OutgoingTransfer transfer;
        /** Why no transfer could begin. */
        private @Nullable OverlayException refusal;

        SpooledInput(String name, Sender sender) {
            this.name = name;
            this.file = new StreamedFile(Path.of(name), create(name, bytesMax), chunkBytes);
            this.sender = sender;
            this.killSwitch = KillSwitches.shared(name);
            this.diskClaim = budget.claim(directory().resolve(UUID.randomUUID().toString()), "the spool of " + name);
        }

        /** Buffers a part of the input. An empty part flushes the buffer. */
        synchronized SpooledInput write(ByteString part) throws Exception {
            if (timerFailure != null) {
                throw timerFailure;
            }
            for (ByteBuffer bytes : part.getByteBuffers()) {
                while (bytes.hasRemaining()) {
                    int length = Math.min(bytes.remaining(), WRITE_BYTES - writeBuffer.readableBytes());
                    writeBuffer.writeBytes(bytes.slice(bytes.position(), length));
                    bytes.position(bytes.position() + length);
                    if (writeBuffer.readableBytes() == WRITE_BYTES) {
                        flush();
                    }
                }
            }
            if (part.isEmpty() && writeBuffer.isReadable()) {
                flush();
            } else if (writeBuffer.isReadable() && !isTimerSet) {
                isTimerSet = true;
                AFTER_WRITE_DELAY.execute(this::timerFired);
            }
            return this;
        }

        private synchronized void timerFired() {
            isTimerSet = false;
            try {
                write(FLUSH);
            } catch (Exception e) {
                timerFailure = e;
                killSwitch.abort(e);
            }
        }

        /** Writes the buffer to the file, and starts the transfer once the file has a complete chunk. */
        private void flush() throws IOException {
            diskClaim.beforeWrite(writeBuffer.readableBytes());
            file.append(writeBuffer.nioBuffer());
            writeBuffer.clear();
            if (transfer == null && file.hasChunk()) {
                OutgoingTransfer begun = begin();
                transfer = begun;
                begun.completion().whenComplete((_, _) -> killSwitch.shutdown());
            }
        }

        /** Whether the transfer has ended, so that further input is useless. */
        synchronized boolean isOver() {
            return transfer != null && transfer.isDone();
        }

        private OutgoingTransfer begin() {
            try {
                return sender.begin(file);
            } catch (OverlayException e) {
                refusal = e;
                throw e;
            }
        }

        /** Ends the input and returns its transfer, which starts only now if no chunk was completed. */
        synchronized OutgoingTransfer end() {
            writeBuffer.clear();
            diskClaim.close();
            OutgoingTransfer begun = transfer;
            if (begun == null) {
                return sender.begin(file.toSourceFile());
            }
            if (begun.isDone()) {
                throw endedEarlyFailure(begun, null);
            }
            file.end();
            return begun;
        }

        private OverlayException endedEarlyFailure(OutgoingTransfer begun, @Nullable Throwable failure) {
            return sendFailure(name, "the transfer ended before the end of the input: " + begun.endReason(), failure);
        }

        /** Aborts the input and any transfer, and returns a stage that fails with the error for the caller. */
        synchronized CompletionStage<OutgoingTransfer> fail(Throwable failure) {
            writeBuffer.clear();
            diskClaim.close();
            OutgoingTransfer begun = transfer;
            String reason = reason(failure);
            if (begun == null) {
                close(failure);
                return CompletableFuture.failedStage(refusal != null ? refusal : sendFailure(name, reason, failure));
            }
            // Evaluate this before file.fail, which ends the transfer on another thread, possibly at once.
            boolean wasTransferRunning = file.isOpen() && !begun.isDone();
            file.fail(reason);
            if (wasTransferRunning) {
                return CompletableFuture.failedStage(sendFailure(name, reason, failure));
            }
            // A transfer closes its file shortly before it reports why it has ended.
            return begun.completion().handle((_, _) -> {
                throw endedEarlyFailure(begun, failure);
            });
        }

        private void close(Throwable failure) {
            try {
                file.close();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
    }

    private String reason(Throwable failure) {
        Throwable root = ClassUtil.getRootCause(failure);
        if (!(root instanceof StreamLimitReachedException)) {
            return "the input failed: "
                    + (root instanceof OverlayException || root instanceof NoSpaceException ? root.getMessage() : root);
        }
        return bytesMax == settings.bytesMax()
                ? "the input exceeds " + bytesMax + " bytes (banyan.bulk.spool.limit)"
                : "the input exceeds " + bytesMax + " bytes, the maximum size of a transfer; split it";
    }

    private static OverlayException sendFailure(String name, String why, @Nullable Throwable cause) {
        return new OverlayException("cannot send " + name + ": " + why, cause);
    }
}
