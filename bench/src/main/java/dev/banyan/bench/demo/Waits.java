package dev.banyan.bench.demo;

import dev.banyan.server.cli.text.Format;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How the demo waits: as long as something moves. All takes longer on a busy machine, so only a standstill tells that nothing will come. One
 * thread.
 */
final class Waits {
    /** A wait in which nothing moves for so long is given up. */
    static final Duration STANDSTILL = Duration.ofMinutes(2);

    /** A wait that lasts longer says what it waits for, and again after as long. */
    private static final Duration TELL_EVERY = Duration.ofSeconds(20);

    /**
     * A standstill is seen by so many looks at least. Whoever looks late was stopped, and what has not moved meanwhile perhaps had no time to
     * either.
     */
    private static final int LOOKS_MIN = 24;

    /** Of more nodes than that a note names some only. */
    private static final int NAMED_MAX = 4;

    /** Other programs that take a larger part of the processors are worth a word. */
    private static final double MUCH = 0.25;

    private final Deadline deadline;
    private final Duration standstill;
    private final Screen screen;
    private final LongSupplier nanoTime;
    private final DoubleSupplier othersShare;

    /** @param deadline of the whole demo, which ends all waits */
    Waits(Deadline deadline, Duration standstill, Screen screen) {
        this(deadline, standstill, screen, System::nanoTime, new OtherPrograms()::share);
    }

    /** @param othersShare the part of the processors that other programs took since it was asked before, 0 to 1 */
    Waits(Deadline deadline, Duration standstill, Screen screen, LongSupplier nanoTime, DoubleSupplier othersShare) {
        this.deadline = deadline;
        this.standstill = standstill;
        this.screen = screen;
        this.nanoTime = nanoTime;
        this.othersShare = othersShare;
    }

    /** Ends the whole demo. */
    Deadline deadline() {
        return deadline;
    }

    /** Begins to wait for something. */
    Wait begin() {
        return new Wait();
    }

    /** One wait, from its begin until what is waited for has come or {@link #over} says that it will not. */
    final class Wait {
        private final long beginNanos = nanoTime.getAsLong();
        private long lookedNanos = beginNanos;
        private long toldNanos = beginNanos;
        private long quietNanos;
        private @Nullable Object before;

        /**
         * Whether to give up.
         *
         * @param moving equal to what it was at the look before if nothing has moved
         */
        boolean over(Object moving) {
            long now = nanoTime.getAsLong();
            quietNanos = moving.equals(before)
                    ? quietNanos + Math.min(now - lookedNanos, standstill.toNanos() / LOOKS_MIN)
                    : 0;
            lookedNanos = now;
            before = moving;
            return deadline.passed() || quietNanos >= standstill.toNanos();
        }

        /** Like {@link #over(Object)}; tells the user now and then which nodes lack what is waited for. */
        boolean over(Object moving, String lacking, List<String> nodes) {
            boolean over = over(moving);
            if (!over && lookedNanos - toldNanos >= TELL_EVERY.toNanos()) {
                toldNanos = lookedNanos;
                double others = othersShare.getAsDouble();
                screen.note("still " + lacking + ": " + Names.some(nodes, NAMED_MAX)
                        + (others < MUCH ? "" : "; " + busy(others) + ", which slows the demo down"));
            }
            return over;
        }

        /** Why the wait was given up, and what the user can do; only after {@link #over} said so. */
        String failure(String lacking, List<String> nodes) {
            return lacking + " after "
                    + Duration.ofNanos(lookedNanos - beginNanos).toSeconds() + " s: "
                    + Names.some(nodes, Names.IN_A_RESULT) + "; "
                    + reason();
        }

        /** As in {@link #failure}. */
        String reason() {
            double others = othersShare.getAsDouble();
            String load = others < MUCH ? "" : "; " + busy(others);
            if (deadline.passed()) {
                boolean most = deadline.total().compareTo(DemoOptions.TIMEOUT_MAX) >= 0;
                return "the demo timed out after " + deadline.total().toSeconds() + " s (--timeout)" + load + "; use "
                        + (most ? "" : "a longer --timeout, or ") + "fewer --nodes";
            }
            return "no progress for " + standstill.toSeconds() + " s" + load + "; "
                    + (load.isEmpty()
                            ? "use fewer --nodes, or check the log with --log-level info"
                            : "run the demo again when the machine is idle, or use fewer --nodes");
        }

        /**
         * A rest between two looks.
         *
         * @throws DemoException if the thread is interrupted
         */
        void pause(Duration time) {
            deadline.pause(time);
        }

        private String busy(double others) {
            return "other programs use " + Format.percent(others) + " of this machine's CPU";
        }
    }
}
