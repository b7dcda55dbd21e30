package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the results of all checks, and reports each promise's violations of shortest duration. Not thread-safe. */
final class Findings {
    /** The number of violations reported per promise. One defect usually causes many. */
    private static final int KEPT_PER_PROMISE = 3;

    private static final int FAULTS_SHOWN_MAX = 12;

    /** These faults also affect nodes that they do not name. */
    private static final Set<FaultKind> NETWORK_WIDE = EnumSet.of(FaultKind.PARTITION, FaultKind.ONE_WAY);

    /** A failure of {@link #eventually} also shows faults this long after its evidence, as they may be its cause. */
    private static final long AFTERMATH_MILLIS = 10_000;

    private record FailedCheck(Promise promise, String summary, List<Event<?>> evidence, long aftermathMillis) {
        long startMillis() {
            return evidenceForTimeSpan().mapToLong(Event::start).min().orElse(0);
        }

        long endMillis() {
            return evidenceForTimeSpan().mapToLong(Event::end).max().orElse(0) + aftermathMillis;
        }

        /** Omits a subscription's opening and notices, which can precede the violation by a long time. */
        private Stream<Event<?>> evidenceForTimeSpan() {
            return evidence.stream()
                    .filter(event -> !(event.fact() instanceof Observation.Opened)
                            && !(event.fact() instanceof Observation.Notified));
        }
    }

    private final History history;
    private final Map<Promise, Long> checkCounts = new EnumMap<>(Promise.class);
    private final List<FailedCheck> failedChecks = new ArrayList<>();
    private boolean hasPendingFailure;

    Findings(History history) {
        this.history = history;
    }

    /** Checks a condition whose failure is final. */
    void always(Promise promise, boolean holds, Supplier<String> summary, Event<?>... evidence) {
        countChecks(promise, 1);
        if (!holds) {
            failedChecks.add(new FailedCheck(promise, summary.get(), List.of(evidence), 0));
        }
    }

    /** Checks a condition that later events can still satisfy. */
    void eventually(Promise promise, boolean holds, Supplier<String> summary, Event<?>... evidence) {
        countChecks(promise, 1);
        if (!holds) {
            failedChecks.add(new FailedCheck(promise, summary.get(), List.of(evidence), AFTERMATH_MILLIS));
            hasPendingFailure = true;
        }
    }

    /** Checks a condition that later events can satisfy until a deadline, in milliseconds since the start of the run. */
    void byDeadline(long deadline, Promise promise, boolean holds, Supplier<String> summary, Event<?>... evidence) {
        if (history.endedAt() > deadline) {
            always(promise, holds, summary, evidence);
        } else {
            eventually(promise, holds, summary, evidence);
        }
    }

    /** Adds to the number of checks, for a caller that covers many checks with one call of {@link #always}. */
    void countChecks(Promise promise, long count) {
        checkCounts.merge(promise, count, Long::sum);
    }

    Verdict verdict() {
        List<Violation> violations = new ArrayList<>();
        List<Verdict.Tally> tallies = new ArrayList<>();
        for (Promise promise : Promise.values()) {
            List<FailedCheck> failures = failedChecks.stream()
                    .filter(each -> each.promise() == promise)
                    .toList();
            tallies.add(
                    new Verdict.Tally(promise, promise.text(), checkCounts.getOrDefault(promise, 0L), failures.size()));
            failures.stream()
                    .sorted(Comparator.comparingLong(each -> each.endMillis() - each.startMillis()))
                    .limit(KEPT_PER_PROMISE)
                    .forEach(each -> violations.add(new Violation(promise, each.summary(), evidenceAndFaults(each))));
        }
        return new Verdict(violations, tallies, hasPendingFailure);
    }

    private List<Violation.Step> evidenceAndFaults(FailedCheck failure) {
        Set<String> nodes = failure.evidence().stream().map(Event::node).collect(Collectors.toSet());
        long from = failure.startMillis();
        long to = failure.endMillis();
        Stream<Event<Incident.Fault>> faults = history.all(Incident.Fault.class).stream()
                .filter(fault -> fault.overlaps(from, to))
                .filter(fault -> NETWORK_WIDE.contains(fault.fact().kind())
                        || fault.fact().nodes().stream().anyMatch(nodes::contains))
                .limit(FAULTS_SHOWN_MAX);
        return Stream.<Event<?>>concat(failure.evidence().stream(), faults)
                .distinct()
                .sorted(Comparator.comparingLong(Event::start))
                .map(Violation.Step::of)
                .toList();
    }
}
