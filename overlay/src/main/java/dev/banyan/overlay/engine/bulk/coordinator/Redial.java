package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.TreeProtocol;

/**
 * Schedules the dials of one bulk link. The first dial is immediate, and further dials use exponential backoff.
 * Dialling stops once the link is no longer needed.
 */
final class Redial {
    private enum State {
        DOWN,
        DIALLING,
        UP,
        DONE
    }

    private State state = State.DOWN;
    /**
     * The current backoff delay, which grows with each failure. It is reset to 0 when the link closes after having been
     * open for at least the maximum delay.
     */
    private long delayNanos;

    private long dueNanos = Long.MIN_VALUE;
    private long openedNanos;

    boolean isDialling() {
        return state == State.DIALLING;
    }

    boolean isDue(long nowNanos) {
        return state == State.DOWN && nowNanos >= dueNanos;
    }

    long nextWakeNanos() {
        return state == State.DOWN ? dueNanos : TreeProtocol.NEVER;
    }

    /** Stops dialling, because the link has nothing left to carry. */
    void stop() {
        state = State.DONE;
    }

    /** Reverts {@link #stop}, because the link is needed again. */
    void resume() {
        if (state == State.DONE) {
            state = State.DOWN;
        }
    }

    void onDialStarted() {
        state = State.DIALLING;
    }

    void onOpened(long nowNanos) {
        if (state != State.DONE) {
            state = State.UP;
            openedNanos = nowNanos;
        }
    }

    void onClosedOrDialFailed(long nowNanos, Backoff backoff) {
        if (state == State.DOWN || state == State.DONE) {
            return;
        }
        boolean wasStable = state == State.UP && nowNanos - openedNanos >= backoff.maxNanos();
        delayNanos = wasStable ? 0 : backoff.nextNanos(delayNanos);
        state = State.DOWN;
        dueNanos = nowNanos + (wasStable ? backoff.firstNanos() : delayNanos);
    }
}
