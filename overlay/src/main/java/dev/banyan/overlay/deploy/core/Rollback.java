package dev.banyan.overlay.deploy.core;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides which members a rollback applies to, and to which versions they return.
 *
 * @param survey the members' reports, as {@link Survey#relativeTo} returns them for the head
 */
public record Rollback(String name, Ledger ledger, Generation head, Survey survey, Request request) {
    /**
     * The options of a rollback.
     *
     * @param version the beginning of a version ID; empty for each member's previous version
     * @param scope the selector of the members to roll back; empty for the selector of the current deployment
     * @param immediate whether all members switch at once
     */
    public record Request(Optional<String> version, Optional<String> scope, boolean immediate) {
        /** Undoes the last deployment, in batches. */
        public static final Request PREVIOUS = new Request(Optional.empty(), Optional.empty(), false);
    }

    /**
     * The outcome of planning a rollback.
     *
     * @param stable the stable versions afterwards
     * @param target the stable version that becomes the rollback's desired version, and whose selector applies afterwards
     * @param continues whether the head is already this rollback or abort, so that the command only continues it
     */
    record Plan(StableVersions stable, String scope, Assignment target, boolean continues) {
        /** The version to which a further rollback returns. */
        Optional<Assignment> nextEarlierVersion() {
            return stable.without(target, target.selector()).first(assignment -> assignment.covers(target.selector()));
        }
    }

    Plan plan() {
        StableVersions stable = ledger.stable();
        boolean addressesHead = request.scope()
                .map(scope -> Selectors.areEquivalent(scope, head.intent().scope())
                        || Selectors.areEquivalent(scope, head.selector()))
                .orElse(true);
        if (!addressesHead && !head.phase().isFinal()) {
            throw new CommandRefusedException(name + " is being rolled out to " + Selectors.displayText(head.selector())
                    + "; roll that back first, without --where");
        }
        // A repeated command's scope need not equal the head's, which can be narrower than the typed selector.
        boolean isRepeated = addressesHead
                || request.scope()
                        .filter(scope ->
                                Selectors.eitherImplies(scope, head.intent().scope()))
                        .isPresent();
        boolean continues = head.reverts() && isRepeated && isRevertUnfinished();
        String scope = request.scope().orElse(continues ? head.intent().scope() : head.selector());
        if (request.version().isPresent()) {
            return planForVersion(stable, scope, request.version().get());
        }
        if (continues || !head.phase().isFinal()) {
            Content content = head.lastStable().orElseThrow(() -> noEarlierVersion(scope));
            String fingerprint = stable.first(assignment -> assignment.content().equals(content))
                    .map(Assignment::fingerprint)
                    .orElse("");
            return new Plan(
                    stable,
                    head.intent().scope(),
                    Assignment.of(head.lastStableSelector(), content, fingerprint),
                    continues);
        }
        if (head.phase() == Progress.Phase.ABORTED
                && addressesHead
                && head.lastStable().isPresent()) {
            throw new CommandRefusedException("the last deployment of " + name
                    + " has already been rolled back; to go further back, choose a version from "
                    + "'banyan deployment history' with --version-id");
        }
        Assignment undone = stable.first(assignment -> survey.appliesInScope(assignment, scope))
                .orElseThrow(() -> noEarlierVersion(scope));
        String undoneScope = Selectors.intersection(undone.selector(), scope);
        requireRoomForExclusion(stable, undoneScope);
        StableVersions next = stable.without(undone, undoneScope);
        return new Plan(
                next,
                undoneScope,
                chooseDesiredVersion(next, undoneScope, _ -> true).orElseThrow(() -> noEarlierVersion(undoneScope)),
                false);
    }

    /**
     * Whether some member might not have completed the rollback or abort in the head. If so, repeating the command must
     * not go further back.
     */
    private boolean isRevertUnfinished() {
        Collection<Report> reports = survey.targets().values();
        int knownTargetCount = head.progress().targets().updated(survey).knownCount();
        return reports.isEmpty()
                || !head.intent().strategy().gate().enoughRespond(reports.size(), knownTargetCount)
                || reports.stream()
                        // Ignore members that know the head but do not follow it: they are surveyed, but have nothing
                        // to revert.
                        .filter(report -> report.state() != Report.State.BEHIND
                                || !report.token().equals(head.token()))
                        .anyMatch(report -> report.is(Report.Flag.STRANDED)
                                || !(report.state().hasPassedGate() || report.state() == Report.State.UNCHANGED));
    }

    /** Fails if {@link Assignment#except} is full, because one more partial rollback would withdraw the version from all its members. */
    private void requireRoomForExclusion(StableVersions stable, String scope) {
        stable.first(assignment -> request.scope().isPresent() && survey.appliesInScope(assignment, scope))
                .filter(assignment -> assignment.except().size() == Assignment.EXCEPTIONS_MAX
                        && !Selectors.implies(assignment.selector(), scope))
                .ifPresent(full -> {
                    throw new CommandRefusedException("this version of " + name + " has been rolled back with "
                            + Assignment.EXCEPTIONS_MAX + " different selectors, which is the limit; roll back "
                            + Selectors.displayText(full.selector()) + ", or deploy the earlier version with --where");
                });
    }

    /** Chooses the {@link Plan#target} among the eligible stable versions that apply in the scope. */
    private Optional<Assignment> chooseDesiredVersion(
            StableVersions stable, String scope, Predicate<Assignment> eligible) {
        Optional<Assignment> newest =
                stable.first(assignment -> eligible.test(assignment) && survey.appliesInScope(assignment, scope));
        // Prefer a version that applies to all members in the scope, because the rollback adopts its selector.
        return newest.filter(assignment -> survey.targets().keySet().stream()
                        .allMatch(member -> !survey.matches().test(member, scope)
                                || assignment.appliesTo(
                                        selector -> survey.matches().test(member, selector))))
                .or(() -> stable.first(assignment -> eligible.test(assignment) && assignment.covers(scope)))
                .or(() -> newest);
    }

    private Plan planForVersion(StableVersions stable, String scope, String idPrefix) {
        List<Assignment> deployed = findByIdPrefix(name, ledger, idPrefix);
        Content content = deployed.getFirst().content();
        requireRoomForExclusion(stable, scope);
        StableVersions next = stable;
        Set<String> selectors = new TreeSet<>();
        for (Assignment assignment : deployed) {
            if (!Selectors.areDisjoint(assignment.selector(), scope) && selectors.add(assignment.selector())) {
                next = next.returnedTo(assignment, scope);
            }
        }
        Assignment target = chooseDesiredVersion(
                        next,
                        scope,
                        assignment -> assignment.content().version().equals(content.version()))
                .orElseThrow(() -> new CommandRefusedException("version " + idPrefix + " of " + name
                        + " was deployed to "
                        + Selectors.displayText(deployed.getFirst().selector()) + ", not to "
                        + Selectors.displayText(scope)
                        + "; roll those members back with --where, or deploy it"));
        return new Plan(
                next,
                scope,
                target,
                next.equals(stable) && head.intent().desired().equals(target.content()));
    }

    /** The assignments of the one version that was stable and whose ID begins with these digits, the newest first. */
    static List<Assignment> findByIdPrefix(String name, Ledger ledger, String idPrefix) {
        String prefix = idPrefix.strip().toLowerCase(Locale.ROOT);
        List<Assignment> matching = ledger.everStable()
                .filter(assignment ->
                        !prefix.isEmpty() && assignment.content().version().startsWith(prefix))
                .toList();
        long versionCount = matching.stream()
                .map(assignment -> assignment.content().version())
                .distinct()
                .count();
        if (versionCount != 1) {
            throw new CommandRefusedException(
                    (versionCount == 0 ? "no stable version" : "more than one version") + " of " + name
                            + " starts with '" + idPrefix + "'; 'banyan deployment history' lists the versions");
        }
        return matching;
    }

    private CommandRefusedException noEarlierVersion(String scope) {
        return new CommandRefusedException(
                name + " has no earlier stable version with other content" + (scope.isEmpty() ? "" : " for " + scope)
                        + "; deploy one, or end the deployment with 'banyan deployment remove', after which 'banyan rollback' applies to sent versions");
    }
}
