package dev.banyan.overlay.deploy.core;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The versions that one member should have and run, as derived from the ledger of a deployment.
 *
 * @param stable the member's own stable version; empty if none was deployed to it
 * @param target the version that the member should end up running, and that its report describes; empty if an abort or a rollback leaves nothing to return to
 * @param run the version to run now; while the member waits for its wave, this may differ from {@code target} or be
 *     empty
 * @param admitted whether the member's wave has started, so that it must activate the target
 * @param isRollout whether the target is still being rolled out
 * @param reverts whether a switch to {@code run} undoes a deployment
 * @param token the {@link Generation#token} of the head
 */
record Goal(
        Generation head,
        Optional<Content> stable,
        Optional<Content> target,
        Optional<Content> run,
        boolean admitted,
        boolean isRollout,
        boolean reverts,
        String token) {

    /**
     * Returns a member's goal; empty if the deployment does not apply to it. {@code matchesSelector} tests the member's
     * labels against a selector.
     */
    static Optional<Goal> of(
            Ledger ledger, String self, Optional<Installed> installed, Predicate<String> matchesSelector) {
        Generation head = ledger.liveHead().orElse(null);
        if (head == null) {
            return Optional.empty();
        }
        Optional<Content> stable = ledger.stable().versionFor(matchesSelector);
        // A member returns to its sent version only if a generation of this ledger replaced that version.
        Optional<Content> fallback = stable.or(() -> installed
                .filter(current -> ledger.find(current.generation()).isPresent())
                .flatMap(Installed::sent));
        boolean isSelected = matchesSelector.test(head.selector());
        boolean isUndoing = installed
                .filter(current -> isUndoing(ledger, current, fallback, matchesSelector))
                .isPresent();
        if (!isSelected && !isUndoing) {
            return Optional.empty();
        }
        if (head.phase().isFinal() || !isSelected) {
            return Optional.of(new Goal(
                    head, stable, fallback, fallback, false, false, head.reverts() || !isSelected, head.token()));
        }
        Optional<Content> desired = Optional.of(head.intent().desired());
        boolean admitted = head.isInOpenWave(self);
        Optional<Content> run = admitted
                ? desired
                : installed
                        .filter(current -> current.matches(desired.get(), Installed.Outcome.HEALTHY)
                                || (!isUndoing && keepsVersion(ledger, head, current)))
                        .map(Installed::content)
                        .or(() -> fallback.filter(_ -> isUndoing
                                || (stable.isEmpty()
                                        ? hasFailed(installed)
                                        : matchesSelector.test(head.lastStableSelector()))));
        return Optional.of(new Goal(head, stable, desired, run, admitted, true, isUndoing && !admitted, head.token()));
    }

    private static boolean hasFailed(Optional<Installed> installed) {
        return installed
                .filter(current -> current.outcome() == Installed.Outcome.FAILED)
                .isPresent();
    }

    /** Whether the member must switch away from a version of this ledger, because of an abort or a rollback. */
    boolean mustUndo(Ledger ledger, Installed current, Predicate<String> matchesSelector) {
        return ledger.find(current.generation()).isPresent() && isUndoing(ledger, current, run, matchesSelector);
    }

    /** Whether an abort or a rollback applies to the member's version, whatever the current selector is. */
    private static boolean isUndoing(
            Ledger ledger, Installed current, Optional<Content> fallback, Predicate<String> matchesSelector) {
        Generation head = ledger.head().orElseThrow();
        if (current.rollback() && fallback.equals(Optional.of(current.content()))) {
            return current.outcome() != Installed.Outcome.HEALTHY
                    || (head.reverts() && current.generation().equals(head.id()));
        }
        Optional<Generation> installedBy = ledger.find(current.generation());
        long installedNumber =
                installedBy.map(generation -> generation.intent().number()).orElse(0L);
        boolean isFromIncompleteRollout = installedBy
                .filter(generation -> generation.phase() != Progress.Phase.COMPLETE
                        && generation.intent().desired().equals(current.content()))
                .isPresent();
        // Ignore a rollback whose scope excludes the member, if a deployment has succeeded since its last activation.
        // Otherwise a member with no version to return to would count as undoing every such rollback.
        boolean isLeftOut = !matchesSelector.test(head.intent().scope())
                && ledger.generations().stream()
                        .anyMatch(generation -> generation.intent().number() > installedNumber
                                && !generation.reverts()
                                && generation.phase() == Progress.Phase.COMPLETE);
        return (fallback.isPresent() || (head.reverts() && !isLeftOut))
                && fallback.filter(content -> current.matches(content, Installed.Outcome.HEALTHY))
                        .isEmpty()
                && ledger.generations().stream()
                        .filter(generation -> generation.reverts()
                                && (generation.intent().number() > installedNumber
                                        || generation.equals(head)
                                        || generation.id().equals(current.generation())))
                        .anyMatch(generation -> isFromIncompleteRollout
                                || (generation.intent().kind() == Intent.Kind.ROLLBACK
                                        && matchesSelector.test(
                                                generation.intent().scope())));
    }

    /** Whether the member keeps a version that an unfinished rollout gave it, rather than switching back while it waits for its next wave. */
    private static boolean keepsVersion(Ledger ledger, Generation head, Installed current) {
        return ledger.find(current.generation())
                .filter(installedBy -> !installedBy.phase().isFinal()
                        && installedBy.intent().desired().equals(current.content()))
                .filter(installedBy ->
                        installedBy.id().equals(head.id()) || current.outcome() != Installed.Outcome.FAILED)
                .isPresent();
    }

    /**
     * Whether a stored copy of the target whose files were modified is downloaded again. An abort or an immediate
     * rollback uses the modified copy, because it must be fast. Any other rollback uses it only once a download is
     * unlikely to succeed, because there might be no intact copy. A repair always downloads it.
     */
    boolean replacesModifiedCopy(boolean isDownloadExpected) {
        return head.progress().repairs() || isRollout || !reverts || (verifiesCopy() && isDownloadExpected);
    }

    /**
     * Whether a stored copy of the target is verified before use. An abort and an immediate rollback must be fast, so
     * they skip this, except during a repair.
     */
    boolean verifiesCopy() {
        return head.progress().repairs()
                || (head.phase() != Progress.Phase.ABORTED && !head.intent().isImmediate());
    }

    Stream<Content> neededVersions() {
        return Stream.concat(run.stream(), target.stream()).distinct();
    }
}
