package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.TransferStatus.Outcome;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/** Counts the outcomes of transfers on one node. Guarded by its owner's lock. */
public final class OutcomeCounter {
    private final Map<Outcome, Long> sent = zeros();
    private final Map<Outcome, Long> received = zeros();

    OutcomeCounter() {}

    /**
     * The number of transfers with each outcome, including zeros.
     *
     * @param sent transfers whose source is this node
     * @param received all others
     */
    public record Counts(Map<Outcome, Long> sent, Map<Outcome, Long> received) {
        public Counts {
            sent = Collections.unmodifiableMap(new EnumMap<>(sent));
            received = Collections.unmodifiableMap(new EnumMap<>(received));
        }
    }

    private static Map<Outcome, Long> zeros() {
        Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
        for (Outcome outcome : Outcome.values()) {
            counts.put(outcome, 0L);
        }
        return counts;
    }

    void count(boolean isSource, Outcome outcome) {
        (isSource ? sent : received).merge(outcome, 1L, Long::sum);
    }

    Counts counts() {
        return new Counts(sent, received);
    }
}
