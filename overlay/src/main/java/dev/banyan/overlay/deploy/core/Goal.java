package dev.banyan.overlay.deploy.core;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The versions that one target should have and run.
 *
 * @param target the version that the member's state refers to; empty after an aborted first deployment that leaves nothing to return to
 * @param run the version to run now: the target, or another one until the member's wave
 * @param admitted whether a wave tells the member to activate the target
 *
 */
record Goal(Generation head, Optional<Content> target, Optional<Content> run, boolean admitted, String token) {
    /** @param matchesStable whether the selector of the stable version matches the member too */
    static Goal of(Ledger ledger, Generation head, String self, Optional<Installed> installed, boolean matchesStable) {

        if (head.phase().isFinal()) {
            Optional<Content> target = head.lastStable().or(() -> installed.flatMap(Installed::sent));
            return new Goal(head, target, target, false, head.token());
        }
        Optional<Content> desired = Optional.of(head.intent().desired());
        boolean admitted = head.admits(self);
        Optional<Content> run = admitted
                ? desired
                : installed
                        .filter(last -> stays(ledger, head, last))
                        .map(Installed::content)
                        .or(() -> head.lastStable().filter(stable -> matchesStable))
                        .or(() -> installed.flatMap(Installed::sent));
        return new Goal(head, desired, run, admitted, head.token());
    }

    /** A member that an unfinished rollout has switched is not switched back just to wait for its next wave. */
    private static boolean stays(Ledger ledger, Generation head, Installed last) {
        if (last.is(head.intent().desired(), Installed.Outcome.HEALTHY)) {
            return true;
        }
        return ledger.find(last.generation())
                .filter(own -> !own.phase().isFinal() && own.intent().desired().equals(last.content()))
                .filter(own -> own.id().equals(head.id()) || last.outcome() != Installed.Outcome.FAILED)
                .isPresent();
    }

    /** Whether a modified copy of the target is replaced. An abort must be fast, and a rollback gives up soon, because an intact copy may no longer exist. */
    boolean replaces(Copy modified) {
        return head.progress().repairs()
                || !head.reverts()
                || (head.intent().kind() == Intent.Kind.ROLLBACK && modified.isExpected());
    }

    /** Whether a stored copy of the target is read before it is used. An abort must be fast. */
    boolean verifies() {
        return head.progress().repairs() || head.phase() != Progress.Phase.ABORTED;
    }

    Stream<Content> needed() {
        return Stream.concat(run.stream(), target.stream()).distinct();
    }
}
