package dev.banyan.overlay.node.time;

import dev.banyan.overlay.base.text.WarningBackoff;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the pauses of a JVM. An occasional pause is harmless, because nodes extend their timeouts by its length. A
 * warning is therefore logged only if the process is paused for much of the time. A pause that several nodes of the JVM
 * report counts once. Thread-safe.
 */
public final class PauseLog {
    private static final Logger LOG = LoggerFactory.getLogger(PauseLog.class);

    /** Shorter pauses are logged at DEBUG. With the default settings, neighbours do not notice them. */
    private static final Duration NOTICEABLE = Duration.ofSeconds(1);

    /** Pauses that add up to this duration within one {@link #WINDOW} cause a warning. */
    private static final Duration EXCESSIVE = Duration.ofSeconds(10);

    private static final Duration WINDOW = Duration.ofMinutes(1);

    private final WarningBackoff warnings = new WarningBackoff(Duration.ofMinutes(10));
    private boolean hasSeenPause;
    private long pauseEndNanos;
    private long windowStartNanos;
    private long windowPausedNanos;

    /**
     * Records a pause that has just ended.
     *
     * @param nowNanos monotonic time, from the same source for all nodes
     */
    public synchronized void recordPause(long nowNanos, Duration pause) {
        long uncountedNanos = hasSeenPause ? Math.min(pause.toNanos(), nowNanos - pauseEndNanos) : pause.toNanos();
        if (uncountedNanos <= 0) {
            return;
        }
        if (!hasSeenPause || nowNanos - uncountedNanos - windowStartNanos >= WINDOW.toNanos()) {
            windowStartNanos = nowNanos - uncountedNanos;
            windowPausedNanos = 0;
        }
        hasSeenPause = true;
        pauseEndNanos = nowNanos;
        windowPausedNanos += uncountedNanos;
        if (windowPausedNanos >= EXCESSIVE.toNanos() && warnings.shouldLog(nowNanos)) {
            LOG.warn(
                    "this process was paused for {} of the last {}, which delays its messages and transfers;"
                            + " check the host for CPU overload and swapping, and the JVM for a full heap",
                    Durations.formatRounded(Duration.ofNanos(windowPausedNanos)),
                    Durations.formatRounded(Duration.ofNanos(nowNanos - windowStartNanos)));
            return;
        }
        String text = "this process was paused for {} (garbage collection, suspension or CPU starvation);"
                + " its timeouts are extended by that time";
        if (uncountedNanos >= NOTICEABLE.toNanos()) {
            LOG.info(text, Durations.formatRounded(pause));
        } else {
            LOG.debug(text, Durations.formatRounded(pause));
        }
    }
}
