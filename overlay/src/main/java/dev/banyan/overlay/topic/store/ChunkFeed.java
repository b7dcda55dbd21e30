package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.ReassemblyBudget;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Adapts a live subscription: moves its events to {@link StoreHost#loop}, and cuts its bytes into {@link Chunk}s of whole messages. */
final class ChunkFeed implements SubscriberListener {
    /** Receives the chunks and events. Methods with the same name as in {@link SubscriberListener} have the same meaning. */
    interface Receiver {
        default void ready() {}

        default void started(StreamKey stream, long fromNumber) {}

        /** Called at a stream's start and after a gap: delivery continues after message {@code number}. */
        void jumped(StreamKey stream, long number, GapReason reason);

        void received(StreamKey stream, Chunk chunk);

        void ended(StreamKey stream, long last, EndCause cause);

        default void interrupted() {}

        /** As {@link SubscriberListener#oldestAcceptedMicros}, for all streams of a topic. */
        default OptionalLong oldestMicros(String topic) {
            return OptionalLong.empty();
        }

        default void dropped() {}

        default @Nullable ReassemblyBudget sharingBudget() {
            return null;
        }

        default void mayHaveMissed(StreamKey stream, long last) {
            interrupted();
        }

        /** The bytes that the receiver has not finished with, which reduce the credit. */
        default long heldBytes() {
            return 0;
        }
    }

    /** The limit on the total size of all streams' incomplete messages. Beyond it, the subscription fails. */
    private static final long PARTIAL_BYTES_MAX = 2L * MessageFormat.BODY_BYTES_MAX;

    private final StoreHost host;
    private final Receiver receiver;
    private final BiConsumer<String, Boolean> onClosed;
    private final long windowBytes;
    private final Map<StreamId, ChunkCutter> cutters = new HashMap<>();
    private final IncomingStreams incoming;
    private long receivedBytes;
    private long partialBytes;
    private long grantedBytes;
    private boolean cancelled;

    /** @param onClosed takes the reason, and whether it is a failure */
    ChunkFeed(
            StoreHost host,
            Function<SubscriberListener, IncomingStreams> subscribe,
            long windowBytes,
            Receiver receiver,
            BiConsumer<String, Boolean> onClosed) {
        this.onClosed = onClosed;
        this.host = host;
        this.receiver = receiver;
        this.windowBytes = windowBytes;
        this.incoming = subscribe.apply(this);
        grantIfDue();
    }

    /** Grants more credit if half of the window is used. Call when {@link Receiver#heldBytes} has decreased. */
    void grantIfDue() {
        long bytes = receivedBytes - receiver.heldBytes() + windowBytes;
        if (bytes > grantedBytes && grantedBytes - receivedBytes <= windowBytes / 2) {
            grantedBytes = bytes;
            incoming.grant(bytes);
        }
    }

    void cancel() {
        cancelled = true;
        cutters.clear();
        incoming.cancel();
    }

    void drain() {
        incoming.drain();
    }

    private void runOnLoopUnlessCancelled(Runnable event) {
        host.loop().execute(() -> {
            if (!cancelled) {
                event.run();
            }
        });
    }

    @Override
    public @Nullable ReassemblyBudget sharingBudget() {
        return receiver.sharingBudget();
    }

    @Override
    public void ready() {
        runOnLoopUnlessCancelled(receiver::ready);
    }

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {
        runOnLoopUnlessCancelled(() -> receiver.started(StreamKey.of(stream), fromNumber));
        gap(stream, at, GapReason.RELEASED);
    }

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {
        runOnLoopUnlessCancelled(() -> {
            subtractPartialBytes(cutters.put(stream, new ChunkCutter(resume.number())));
            receiver.jumped(StreamKey.of(stream), resume.number(), reason);
        });
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        host.loop().execute(() -> {
            receivedBytes += bytes.readableBytes();
            Chunk chunk = cut(stream, bytes);
            if (chunk != null) {
                receiver.received(StreamKey.of(stream), chunk);
            }
            grantIfDue();
        });
    }

    private void subtractPartialBytes(@Nullable ChunkCutter cutter) {
        if (cutter != null) {
            partialBytes -= cutter.bufferedBytes();
        }
    }

    private @Nullable Chunk cut(StreamId stream, ByteBuf bytes) {
        try {
            ChunkCutter cutter = cutters.get(stream);
            if (cutter == null) {
                return null;
            }
            int before = cutter.bufferedBytes();
            Chunk chunk = cutter.add(bytes);
            partialBytes += cutter.bufferedBytes() - before;
            if (partialBytes > PARTIAL_BYTES_MAX) {
                cancel();
                onClosed.accept(
                        "the incomplete messages of its publishers exceed " + PARTIAL_BYTES_MAX + " bytes", true);
                return null;
            }
            return chunk;
        } catch (IllegalArgumentException e) {
            cancel();
            onClosed.accept("stream " + stream + " is malformed: " + e.getMessage(), true);
            return null;
        } finally {
            bytes.release();
        }
    }

    @Override
    public void ended(StreamId stream, EndCause cause) {
        runOnLoopUnlessCancelled(() -> {
            ChunkCutter cutter = cutters.remove(stream);
            subtractPartialBytes(cutter);
            if (cutter != null) {
                receiver.ended(StreamKey.of(stream), cutter.lastNumber(), cause);
            }
        });
    }

    @Override
    public void interrupted() {
        runOnLoopUnlessCancelled(receiver::interrupted);
    }

    @Override
    public OptionalLong oldestAcceptedMicros(StreamId stream) {
        return receiver.oldestMicros(stream.topic());
    }

    @Override
    public void dropped(StreamId stream) {
        runOnLoopUnlessCancelled(receiver::dropped);
    }

    @Override
    public void mayHaveMissed(StreamId stream, long last) {
        runOnLoopUnlessCancelled(() -> receiver.mayHaveMissed(StreamKey.of(stream), last));
    }

    @Override
    public void closed(String reason, boolean failure) {
        runOnLoopUnlessCancelled(() -> {
            cutters.clear();
            onClosed.accept(reason, failure);
        });
    }
}
