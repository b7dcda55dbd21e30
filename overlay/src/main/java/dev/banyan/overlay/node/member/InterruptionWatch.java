package dev.banyan.overlay.node.member;

import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Records when this node's subscriptions were last interrupted and may have missed messages, so that clients that were
 * disconnected at the time can be told later. The watch subscribes to an unused topic, so no publisher's receipt counts
 * it as a subscriber. Thread-safe.
 */
final class InterruptionWatch implements SubscriberListener {
    private static final String TOPIC = TopicFilter.INTERNAL_PREFIX + "interruptions";

    private final LiveStreams streams;
    private final AtomicBoolean watching = new AtomicBoolean();

    /** On the monotonic clock, so that a jump of the wall clock does not hide an interruption. */
    private volatile OptionalLong lastInterruptionNanos = OptionalLong.empty();

    /** Whether the subscription has ever been closed. The time until it is reopened counts as an interruption. */
    private volatile boolean wasEverClosed;

    InterruptionWatch(LiveStreams streams) {
        this.streams = streams;
    }

    /** Starts watching if necessary, and returns the time of the last interruption seen; {@link Instant#EPOCH} if there was none. */
    Instant watchAndGetLastInterruption() {
        if (watching.compareAndSet(false, true)) {
            if (wasEverClosed) {
                interrupted();
            }
            streams.subscribe(TOPIC, StartAt.LATEST, SlowPolicy.DEMOTE, this).grant(Integer.MAX_VALUE);
        }
        OptionalLong last = lastInterruptionNanos;
        return last.isPresent() ? Instant.now().minusNanos(System.nanoTime() - last.getAsLong()) : Instant.EPOCH;
    }

    @Override
    public void interrupted() {
        lastInterruptionNanos = OptionalLong.of(System.nanoTime());
    }

    @Override
    public void closed(String reason, boolean failure) {
        wasEverClosed = true;
        watching.set(false);
    }

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {
        bytes.release();
    }

    @Override
    public void ready() {}

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {}

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {}

    @Override
    public void ended(StreamId stream, EndCause cause) {}

    @Override
    public void demoted(StreamId stream, Duration stalled) {}
}
