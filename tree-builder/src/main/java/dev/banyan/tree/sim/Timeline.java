package dev.banyan.tree.sim;

import org.jspecify.annotations.Nullable;

/** The virtual clock and the pending events and wake-ups. Simultaneous entries run in the order of scheduling. */
final class Timeline {
    final EventQueue events = new EventQueue();
    final WakeQueue wakes = new WakeQueue();
    private long nowNanos;
    private long sequence;

    long nowNanos() {
        return nowNanos;
    }

    void advanceTo(long nanos) {
        nowNanos = Math.max(nowNanos, nanos);
    }

    void schedule(
            long atNanos, EventKind kind, int node, long number, @Nullable Object subject, @Nullable Object message) {
        events.push(Math.max(atNanos, nowNanos), sequence++, kind, node, number, subject, message);
    }

    /** Sets the node's single wake-up. A time in the past means now, and {@link SimProcess#NEVER} cancels it. */
    void wakeAt(int node, long nanos) {
        if (nanos == SimProcess.NEVER) {
            wakes.remove(node);
            return;
        }
        long atNanos = Math.max(nanos, nowNanos);
        if (!wakes.isScheduledAt(node, atNanos)) {
            wakes.put(node, atNanos, sequence++);
        }
    }

    /** Returns the time of the next event or wake-up; {@link Long#MAX_VALUE} if there is none. */
    long nextNanos() {
        long event = events.isEmpty() ? Long.MAX_VALUE : events.headTime();
        long wake = wakes.isEmpty() ? Long.MAX_VALUE : wakes.headTime();
        return Math.min(event, wake);
    }

    boolean isWakeNext() {
        if (wakes.isEmpty() || events.isEmpty()) {
            return !wakes.isEmpty();
        }
        long wake = wakes.headTime();
        long event = events.headTime();
        return wake < event || (wake == event && wakes.headSequence() < events.headSequence());
    }
}
