package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A snapshot of a member's part in one name, from which any thread can respond to surveys.
 *
 * @param environment the one that the member follows or has last followed
 * @param isTarget whether its current generation applies to the member
 */
public record FollowerSnapshot(Environments environments, String environment, boolean isTarget, Report report) {
    /** The report, if the member is a target of an environment. */
    public Optional<Report> in(String asked) {
        return Optional.of(report).filter(own -> isTarget && environment.equals(asked));
    }

    /**
     * The response to a survey about an environment.
     *
     * @param scope for a survey about an abort or a rollback, the selector of the members that it applies to
     */
    public Report respond(String asked, String selector, Optional<String> scope) {
        if (scope.isPresent() && in(asked).isPresent()) {
            return report;
        }
        String token = environments.ledger(asked).head().map(Generation::token).orElse("");
        if (!environments.matches().test(selector)) {
            boolean mayReturn = scope.filter(environments.matches()).isPresent()
                    && !report.version().isEmpty();
            return new Report(Report.State.OTHER, mayReturn ? token : "", "", "", List.of(), new TreeSet<>());
        }
        Optional<String> other = environments.selecting().stream()
                .filter(one -> !one.equals(asked))
                .findFirst();
        if (other.isPresent()) {
            String detail = "its labels match the environments " + Environments.text(other.get()) + " and "
                    + Environments.text(asked) + "; change its labels or a selector";
            return new Report(Report.State.REFUSED, "", report.version(), detail, List.of(), new TreeSet<>())
                    .with(Report.Flag.OVERLAP, true);
        }
        return in(asked)
                .orElseGet(
                        () -> new Report(Report.State.BEHIND, token, report.version(), "", List.of(), report.flags()));
    }
}
