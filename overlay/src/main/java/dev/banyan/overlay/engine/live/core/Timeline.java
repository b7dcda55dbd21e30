package dev.banyan.overlay.engine.live.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Records upper bounds of the publication times of a stream's messages, on the clock {@link LiveState#elapsedNanos}.
 * Each point of the timeline pairs a message number with a time by which that message had been published. A
 * subscription uses the points to skip the messages that were published before the subscription began. Any inaccuracy
 * makes a message look newer than it is, so a message that was published after the subscription began is never skipped.
 * The number of points is bounded, and older points are kept at a coarser resolution.
 */
final class Timeline {
    private static final long RESOLUTION_NANOS = 10_000_000;

    /** The monotonic clocks of two nodes are assumed to differ in rate by less than one part in {@code DRIFT_DIVISOR}. */
    private static final int DRIFT_DIVISOR = 1000;

    private static final class Point {
        long number;
        long nanos;

        Point(long number, long nanos) {
            this.number = number;
            this.nanos = nanos;
        }
    }

    /** The points, ascending in both message number and time. */
    private final List<Point> points = new ArrayList<>(1);

    private long coalesceUntilNanos = Long.MIN_VALUE;

    /**
     * Whether the times originate from the publisher. If not, they only state when a relaying node saw the messages. A
     * publisher or relay that runs an older version of Banyan sends no times.
     */
    boolean dated;

    long lastNumber() {
        return points.isEmpty() ? 0 : points.getLast().number;
    }

    void recordPublishedUpTo(long number, long nowNanos) {
        if (number <= lastNumber()) {
            return;
        }
        if (nowNanos < coalesceUntilNanos) {
            Point newest = points.getLast();
            newest.number = number;
            newest.nanos = nowNanos;
        } else {
            points.add(new Point(number, nowNanos));
            coalesceUntilNanos = nowNanos + RESOLUTION_NANOS;
            downsample(nowNanos);
        }
    }

    /** Returns the number of the last message that was certainly published before the time; 0 if there is none. */
    long lastNumberBefore(long nanos) {
        for (int i = points.size() - 1; i >= 0; i--) {
            if (points.get(i).nanos < nanos) {
                return points.get(i).number;
            }
        }
        return 0;
    }

    /** Adds another node's points. Their ages are reduced by the possible drift, so the times remain upper bounds. */
    void merge(RecoveryMessage.History history, long nowNanos) {
        dated |= history.dated();
        List<Point> all = new ArrayList<>(points);
        for (RecoveryMessage.Mark mark : history.marks()) {
            all.add(new Point(mark.number(), nowNanos - mark.ageNanos() + mark.ageNanos() / DRIFT_DIVISOR));
        }
        all.sort(Comparator.comparingLong(point -> point.nanos));
        points.clear();
        for (Point point : all) {
            if (point.number > lastNumber()) {
                points.add(point);
            }
        }
        coalesceUntilNanos = Long.MIN_VALUE;
        downsample(nowNanos);
    }

    RecoveryMessage.History toHistoryMessage(StreamId stream, long nowNanos) {
        List<RecoveryMessage.Mark> marks = new ArrayList<>(points.size());
        for (Point point : points) {
            marks.add(new RecoveryMessage.Mark(point.number, LiveState.ageNanos(point.nanos, nowNanos)));
        }
        return new RecoveryMessage.History(stream, dated, marks);
    }

    /**
     * Removes points until at most {@link RecoveryMessage#MARKS_MAX} remain. The first and the last point are always
     * kept. Among the others, each step removes the point with the smallest ratio {@code span / age}, where the span is the
     * time between the two adjacent points. The last point of a burst of messages tends to be kept, because the next point is
     * much later.
     */
    private void downsample(long nowNanos) {
        while (points.size() > RecoveryMessage.MARKS_MAX) {
            int leastCostIndex = 1;
            double leastCost = Double.MAX_VALUE;
            for (int i = 1; i < points.size() - 1; i++) {
                double span = (double) (points.get(i + 1).nanos - points.get(i - 1).nanos);
                double cost = span / (double) (1 + nowNanos - points.get(i).nanos);
                if (cost < leastCost) {
                    leastCost = cost;
                    leastCostIndex = i;
                }
            }
            points.remove(leastCostIndex);
        }
    }
}
