package dev.banyan.overlay.transfers;

import dev.banyan.overlay.TransferStatus.Outcome;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/** Counts how transfers ended at one node. Used under the lock of its owner. */
public final class OutcomeCounter {
    private final Map<Outcome, Long> sent = zeros();
    private final Map<Outcome, Long> received = zeros();

    OutcomeCounter() {}

    /**
     * How often each end came; 0 where it never did.
     *
     * @param sent of files that this node sent
     * @param received of files that others sent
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

    void count(boolean source, Outcome outcome) {
        (source ? sent : received).merge(outcome, 1L, Long::sum);
    }

    Counts counts() {
        return new Counts(sent, received);
    }
}
