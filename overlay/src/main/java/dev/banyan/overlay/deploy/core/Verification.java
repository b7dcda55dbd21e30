package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which targets have accepted a request to verify their files. A member that is starting or activating ignores the request, and a silent one may
 * never have received it, so later reports from such members say nothing about their files. All surveys must be {@link
 * Survey#relativeTo relative to} the head.
 *
 * <p>Not thread-safe.
 */
public final class Verification {
    /** The maximum number of members that one repeated request names. */
    private static final int REPEATED_MAX = 200;

    private final Set<String> accepted = new TreeSet<>();
    private final long deadlineNanos;

    /** Starts a verification. Members that cannot verify yet are awaited for {@link Driver#SILENCE_TIMEOUT}. */
    public Verification(long nowNanos) {
        this.deadlineNanos = nowNanos + Driver.SILENCE_TIMEOUT.toNanos();
    }

    /** Records the responses to a request to verify. */
    public void recordResponses(Survey responses) {
        accepted.addAll(responses.membersWhere(Verification::canVerify));
    }

    public List<String> membersToAskAgain(long nowNanos, Survey survey) {
        return nowNanos >= deadlineNanos
                ? List.of()
                : notAccepted(survey).limit(REPEATED_MAX).toList();
    }

    /** Whether the verification is over: no member is verifying, and none is still awaited. */
    public boolean isFinished(long nowNanos, Survey survey) {
        boolean awaitsMember = notAccepted(survey).findAny().isPresent()
                || !survey.membersIn(Report.State.BEHIND).isEmpty()
                || !survey.membersIn(Report.State.ACTIVATING).isEmpty();
        return survey.membersWith(Report.Flag.VERIFYING).isEmpty() && (!awaitsMember || nowNanos >= deadlineNanos);
    }

    /**
     * Marks as silent the members that could verify now but never accepted the request, so that they do not pass as
     * verified.
     */
    public Survey withUnverifiedAsSilent(Survey survey) {
        List<String> unverified = notAccepted(survey).toList();
        NavigableMap<String, Report> reports = new TreeMap<>(survey.reports());
        unverified.forEach(reports::remove);
        return new Survey(
                reports,
                Stream.concat(survey.silent().stream(), unverified.stream())
                        .sorted()
                        .toList(),
                survey.sites(),
                survey.matches());
    }

    private Stream<String> notAccepted(Survey survey) {
        return survey.membersWhere(Verification::canVerify).stream().filter(member -> !accepted.contains(member));
    }

    private static boolean canVerify(Report report) {
        return switch (report.state()) {
            case OTHER, REFUSED, BEHIND, WAITING, FETCHING, ACTIVATING -> false;
            case STAGED, CURRENT, DRIFTED, FAILED, UNCHANGED -> true;
        };
    }
}
