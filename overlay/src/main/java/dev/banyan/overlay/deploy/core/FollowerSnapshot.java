package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A snapshot of a member's {@link Follower} for one deployment name, from which any thread can respond to surveys.
 *
 * @param environment the environment that the member follows or has last followed
 * @param isTarget whether the current generation of that environment applies to the member
 */
public record FollowerSnapshot(Environments environments, String environment, boolean isTarget, Report report) {
    /** The report, if the member is a target in the given environment. */
    public Optional<Report> reportIfTargetIn(String askedEnvironment) {
        return Optional.of(report).filter(_ -> isTarget && environment.equals(askedEnvironment));
    }

    /**
     * The response to a survey, a query for the reports of the members that match {@code selector}.
     *
     * @param revertSelector for a survey about an abort or a rollback, the selector of the members that are to revert
     */
    public Report respond(String askedEnvironment, String selector, Optional<String> revertSelector) {
        if (revertSelector.isPresent() && reportIfTargetIn(askedEnvironment).isPresent()) {
            return report;
        }
        String token = environments
                .ledger(askedEnvironment)
                .head()
                .map(Generation::token)
                .orElse("");
        if (!environments.matches().test(selector)) {
            boolean mayRevert = revertSelector.filter(environments.matches()).isPresent()
                    && !report.version().isEmpty();
            return new Report(Report.State.OTHER, mayRevert ? token : "", "", "", List.of(), new TreeSet<>());
        }
        Optional<String> otherEnvironment = environments.selecting().stream()
                .filter(one -> !one.equals(askedEnvironment))
                .findFirst();
        if (otherEnvironment.isPresent()) {
            String detail = "its labels match the environments " + Environments.displayName(otherEnvironment.get())
                    + " and " + Environments.displayName(askedEnvironment) + "; change its labels or a selector";
            return new Report(Report.State.REFUSED, "", report.version(), detail, List.of(), new TreeSet<>())
                    .withFlagIf(Report.Flag.OVERLAP, true);
        }
        return reportIfTargetIn(askedEnvironment)
                .orElseGet(
                        () -> new Report(Report.State.BEHIND, token, report.version(), "", List.of(), report.flags()));
    }
}
