package dev.banyan.bench.demo;

import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the demo's polling waits. A wait times out when progress stalls or the demo's deadline passes. It has no fixed
 * timeout of its own, because a busy machine slows everything down. Not thread-safe.
 */
final class Waits {
    /** The default time without progress after which a wait fails. */
    static final Duration STALL_TIMEOUT = Duration.ofMinutes(2);

    /** The interval at which a long wait prints the nodes that it is waiting for. */
    private static final Duration NOTE_INTERVAL = Duration.ofSeconds(20);

    /**
     * The minimum number of polls without progress before a timeout. A long gap between two polls must not cause a
     * timeout: it means that the JVM was suspended, and the nodes with it.
     */
    private static final int POLLS_MIN = 24;

    /** The maximum number of nodes that a progress note names. */
    private static final int NAMED_MAX = 4;

    /** If other programs use at least this fraction of the CPUs, notes and timeout messages say so. */
    private static final double BUSY_SHARE = 0.25;

    private final Deadline deadline;
    private final Duration stallTimeout;
    private final Screen screen;
    private final LongSupplier nanoTime;
    private final DoubleSupplier otherProgramsCpuShare;

    /** @param deadline the deadline of the whole demo, which ends all waits */
    Waits(Deadline deadline, Duration stallTimeout, Screen screen) {
        this(deadline, stallTimeout, screen, System::nanoTime, new OtherPrograms()::cpuShare);
    }

    /** @param otherProgramsCpuShare see {@link OtherPrograms#cpuShare} */
    Waits(
            Deadline deadline,
            Duration stallTimeout,
            Screen screen,
            LongSupplier nanoTime,
            DoubleSupplier otherProgramsCpuShare) {
        this.deadline = deadline;
        this.stallTimeout = stallTimeout;
        this.screen = screen;
        this.nanoTime = nanoTime;
        this.otherProgramsCpuShare = otherProgramsCpuShare;
    }

    Deadline deadline() {
        return deadline;
    }

    Wait begin() {
        return new Wait();
    }

    /** One wait. The caller polls its condition and {@link #timedOut}, with a {@link #pause} between the polls. */
    final class Wait {
        private final long beginNanos = nanoTime.getAsLong();
        private long lastPollNanos = beginNanos;
        private long lastNoteNanos = beginNanos;
        private long stalledNanos;
        private @Nullable Object lastProgress;

        /**
         * Returns whether the wait or the whole demo has timed out.
         *
         * @param progress any value that equals the previous call's value if there was no progress
         */
        boolean timedOut(Object progress) {
            long now = nanoTime.getAsLong();
            stalledNanos = progress.equals(lastProgress)
                    ? stalledNanos + Math.min(now - lastPollNanos, stallTimeout.toNanos() / POLLS_MIN)
                    : 0;
            lastPollNanos = now;
            lastProgress = progress;
            return deadline.passed() || stalledNanos >= stallTimeout.toNanos();
        }

        /** As {@link #timedOut(Object)}, and periodically prints that {@code nodes} are still in {@code pendingState}, such as "not started". */
        boolean timedOut(Object progress, String pendingState, List<String> nodes) {
            boolean timedOut = timedOut(progress);
            if (!timedOut && lastPollNanos - lastNoteNanos >= NOTE_INTERVAL.toNanos()) {
                lastNoteNanos = lastPollNanos;
                double otherCpuShare = otherProgramsCpuShare.getAsDouble();
                screen.note("still " + pendingState + ": " + Names.abbreviate(nodes, NAMED_MAX)
                        + (otherCpuShare < BUSY_SHARE
                                ? ""
                                : "; " + describeLoad(otherCpuShare) + ", which slows the demo down"));
            }
            return timedOut;
        }

        /** Returns the message for a wait that has timed out: the pending nodes and the {@link #reason}. */
        String timeoutMessage(String pendingState, List<String> nodes) {
            return pendingState + " after "
                    + Duration.ofNanos(lastPollNanos - beginNanos).toSeconds() + " s: "
                    + Names.abbreviate(nodes, Names.LISTED_MAX) + "; "
                    + reason();
        }

        /** Returns the cause of the timeout, with advice. */
        String reason() {
            double otherCpuShare = otherProgramsCpuShare.getAsDouble();
            String load = otherCpuShare < BUSY_SHARE ? "" : "; " + describeLoad(otherCpuShare);
            if (deadline.passed()) {
                boolean atMaximum = deadline.total().compareTo(DemoOptions.TIMEOUT_MAX) >= 0;
                return "the demo timed out after " + deadline.total().toSeconds() + " s (--timeout)" + load + "; use "
                        + (atMaximum ? "" : "a longer --timeout, or ") + "fewer --nodes";
            }
            return "no progress for " + stallTimeout.toSeconds() + " s" + load + "; "
                    + (load.isEmpty()
                            ? "use fewer --nodes, or check the log with --log-level info"
                            : "run the demo again when the machine is idle, or use fewer --nodes");
        }

        /** @throws BenchException if the thread is interrupted */
        void pause(Duration time) {
            deadline.pause(time);
        }

        private String describeLoad(double otherCpuShare) {
            return "other programs use " + Format.percent(otherCpuShare) + " of this machine's CPU";
        }
    }
}
