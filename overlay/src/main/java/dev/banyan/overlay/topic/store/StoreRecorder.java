package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Subscribes to one topic pattern, and writes its messages to this node's store. Publishers wait for a slow disk, but not for a failing disk. */
final class StoreRecorder implements ChunkFeed.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecorder.class);
    private static final int WINDOW_BYTES = 4 << 20;

    private final StoreHost host;
    private final TopicStore store;
    private final BiConsumer<StreamKey, Runnable> writeGate;
    private final TopicFilter pattern;
    private @Nullable ChunkFeed feed;
    private long unsyncedBytes;
    private String lastFailure = "";
    private boolean hasLeftGroup;

    /** @param writeGate runs the writes in order, but only once the stores have exchanged clocks */
    StoreRecorder(StoreHost host, TopicStore store, BiConsumer<StreamKey, Runnable> writeGate, TopicFilter pattern) {
        this.writeGate = writeGate;
        this.host = host;
        this.store = store;
        this.pattern = pattern;
    }

    /** Subscribes if there is no subscription, as after a failure, unless the node has left its group. */
    void tick() {
        if (feed == null && !hasLeftGroup) {
            feed = new ChunkFeed(
                    host,
                    listener -> host.streams().subscribe(pattern.key(), new StartAt(1), SlowPolicy.BLOCK, listener),
                    WINDOW_BYTES,
                    this,
                    this::feedClosed);
        }
    }

    @Override
    public long heldBytes() {
        return unsyncedBytes;
    }

    @Override
    public void received(StreamKey stream, Chunk chunk) {
        unsyncedBytes += chunk.bytes().length;
        write(StoreUpdate.ofChunk(stream, chunk), _ -> {
            unsyncedBytes -= chunk.bytes().length;
            if (feed != null) {
                feed.grantIfDue();
            }
        });
    }

    @Override
    public void jumped(StreamKey stream, long number, GapReason reason) {
        recordLastNumber(stream, number, false);
    }

    @Override
    public void ended(StreamKey stream, long last, EndCause cause) {
        recordLastNumber(stream, last, cause == EndCause.CLOSED);
    }

    private void recordLastNumber(StreamKey stream, long last, boolean closed) {
        if (last > 0) {
            write(StoreUpdate.ofLastNumber(stream, last, closed), _ -> {});
        }
    }

    private void write(StoreUpdate update, Consumer<Boolean> done) {
        writeGate.accept(update.stream(), () -> store.write(List.of(update), done));
    }

    @Override
    public void interrupted() {
        store.recordInterruption();
    }

    /** Messages beyond the age limit are rejected, because the store may have forgotten their stream and could not detect a replay. */
    @Override
    public OptionalLong oldestMicros(String topic) {
        Duration age = host.settings().rule(host.settings().ruleNumberOf(topic)).maxAge();
        return OptionalLong.of(TimeUnit.MILLISECONDS.toMicros(
                host.millis() - age.plus(host.permissions().clockSkew()).toMillis()));
    }

    void feedClosed(String reason, boolean failure) {
        if (failure) {
            store.recordInterruption();
        }
        feed = null;
        hasLeftGroup = !failure;
        if (failure && !reason.equals(lastFailure)) {
            lastFailure = reason;
            LOG.warn("the store has lost its subscription to {}: {}; subscribing again", pattern.text(), reason);
        }
    }
}
