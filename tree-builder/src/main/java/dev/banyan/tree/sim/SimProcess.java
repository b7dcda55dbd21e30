package dev.banyan.tree.sim;

import java.util.List;

/** The state machine of one simulated node. It is called by one thread, and never re-entered. */
public interface SimProcess {
    /** The {@link #nextWakeNanos} of a process that needs no wake-up. */
    long NEVER = Long.MAX_VALUE;

    /**
     * Handles one event. All effects occur at the time of the event. Messages written to links are sent only after the
     * last returned effect has been executed.
     *
     * @param nowNanos virtual time of the event; never decreases
     * @return the effects to execute, in order
     */
    List<SimEffect> handle(long nowNanos, SimEvent event);

    /**
     * Returns the virtual time in nanoseconds at which the process needs a {@link SimEvent.Wake}, or {@link #NEVER}. A
     * time in the past means immediately. The simulator calls this after every {@link #handle}, and each result
     * replaces the previous one.
     */
    long nextWakeNanos();

    /**
     * Called just before the simulated network stops being {@linkplain Simulation#isCalm calm}, for example
     * because a process is frozen or a partition or rate limit begins. In a calm network, every message on a link takes
     * exactly the one-way delay, and every crash or cut link is reported to the peers. A process may therefore skip
     * work such as liveness checks, but must resume it after this call. It cannot return effects here, but the
     * simulator calls {@link #nextWakeNanos} afterwards.
     */
    default void beforeDisturbance(long nowNanos) {}
}
