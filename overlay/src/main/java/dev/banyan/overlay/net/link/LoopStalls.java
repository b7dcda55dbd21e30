package dev.banyan.overlay.net.link;

import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the stalls of one node's event loops, and their duration. A stall is a period in which a loop could not run a
 * timer that was due. Each link reports when its ping timer fires late, so no extra timer is needed. Thread-safe.
 */
public final class LoopStalls {
    /** The shortest delay that counts as a stall. Shorter delays are normal on a busy machine, and harmless. */
    static final long THRESHOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongAdder count = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    /** The end of each loop's last stall, so that a stall that several connections report is counted only once. */
    private final Map<EventExecutor, Long> countedUntil = new ConcurrentHashMap<>();

    LoopStalls() {}

    /** The number of stalls of at least 100 ms. */
    public long count() {
        return count.sum();
    }

    /** The total duration of all stalls. A lower bound, because a stall can begin before a timer is due. */
    public long nanos() {
        return nanos.sum();
    }

    /** Reports how late a timer ran (negative if early). Call on the given loop. */
    void recordLateness(EventExecutor loop, long nowNanos, long lateNanos) {
        if (lateNanos < THRESHOLD_NANOS) {
            return;
        }
        Long until = countedUntil.put(loop, nowNanos);
        boolean alreadyCounted = until != null && until - (nowNanos - lateNanos) > 0;
        if (!alreadyCounted) {
            count.increment();
        }
        nanos.add(alreadyCounted ? nowNanos - until : lateNanos);
    }
}
