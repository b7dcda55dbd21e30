package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import java.util.List;
import java.util.Locale;

/**
 * A violation of a {@link Promise}, that is, of a documented guarantee.
 *
 * @param history the events that contradict the promise, and the faults that may be related, ordered by start
 */
public record Violation(Promise promise, String summary, List<Step> history) {
    /**
     * An event. Times are seconds since the start of the run.
     *
     * @param node empty for a fault
     */
    public record Step(double start, double end, String node, String text) {
        public static Step of(Event<?> event) {
            return new Step(
                    event.start() / 1e3,
                    event.end() / 1e3,
                    event.node(),
                    event.fact().text());
        }

        /** Returns one line for the text report. */
        public String line() {
            return String.format(Locale.ROOT, "  %7.1f to %7.1f s  %-8s %s", start, end, node, text);
        }
    }

    public Violation {
        history = List.copyOf(history);
    }
}
