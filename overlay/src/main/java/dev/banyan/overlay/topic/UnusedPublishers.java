package dev.banyan.overlay.topic;

import dev.banyan.overlay.base.text.WarningBackoff;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the publishers of a group that nobody uses any more, because each occupies memory on other nodes too. It polls
 * while any is open; a {@link java.lang.ref.Cleaner} would need a thread that outlives the node. Thread-safe.
 */
final class UnusedPublishers {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(UnusedPublishers.class);

    private final TopicRuntime runtime;

    /** Has only open publishers, so the node's limit on those bounds it. */
    private final Map<LivePublisher<?>, BooleanSupplier> watched = new HashMap<>();

    private final WarningBackoff warnings = new WarningBackoff();
    private Runnable cancelCheck = () -> {};

    UnusedPublishers(TopicRuntime runtime) {
        this.runtime = runtime;
    }

    /** Closes a publisher once the garbage collector has found that its handle is unreachable. */
    void closeWhenUnreachable(LivePublisher<?> publisher, Object handle) {
        WeakReference<Object> reference = new WeakReference<>(handle);
        closeWhen(publisher, () -> {
            boolean isUnreachable = reference.refersTo(null);
            if (isUnreachable) {
                warnOfLeak(publisher);
            }
            return isUnreachable;
        });
    }

    private synchronized void warnOfLeak(LivePublisher<?> publisher) {
        if (warnings.shouldLog(runtime.nanoClock().getAsLong())) {
            LOG.warn(
                    "publisher {} was dropped while open; close each publisher, or use Topic.publish",
                    publisher.name());
        }
    }

    /** Closes a publisher once a condition holds. The condition is tested with no lock held. */
    void closeWhen(LivePublisher<?> publisher, BooleanSupplier isUnused) {
        synchronized (this) {
            watched.put(publisher, isUnused);
            if (watched.size() == 1) {
                scheduleCheck();
            }
        }
        publisher.whenStopped(() -> forget(publisher));
    }

    synchronized void forget(LivePublisher<?> publisher) {
        watched.remove(publisher);
        if (watched.isEmpty()) {
            cancelCheck.run();
        }
    }

    private void scheduleCheck() {
        cancelCheck.run();
        cancelCheck = runtime.timer().after(CHECK_INTERVAL, this::check);
    }

    private void check() {
        Map<LivePublisher<?>, BooleanSupplier> candidates;
        synchronized (this) {
            candidates = new HashMap<>(watched);
            if (!watched.isEmpty()) {
                scheduleCheck();
            }
        }
        // A publisher calls forget under its own lock, so it must not be closed under this one.
        candidates.forEach((publisher, isUnused) -> {
            if (isUnused.getAsBoolean()) {
                publisher.closeUnattended();
            }
        });
    }
}
