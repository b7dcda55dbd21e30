package dev.banyan.overlay.node.time;

import dev.banyan.overlay.net.link.LinkService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** A node's monotonic time in nanoseconds, excluding the periods in which the node could not run. Thread-safe. */
public interface NodeClock extends LongSupplier {
    /** Starts detecting the periods in which the node cannot run. Call it once. */
    void start(ScheduledExecutorService timer, LinkService links);

    /** Stops detecting pauses. The time keeps advancing. */
    void stop();

    /** The pauses that the clock has excluded since it started. */
    RunningClock.Pauses pauses();

    /** Whether the node is persistently short of CPU time, and should do less. */
    boolean isStarved();
}
