package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Compares the selector of a new deployment with the current selector, and with the selectors of the other environments.
 *
 * @param survey the members' reports, collected with the new {@code selector}
 */
public record SelectorCheck(String name, Ledger ledger, Survey survey, String selector) {
    /**
     * Checks that no member would be in two environments.
     *
     * @param others the ledgers of the deployment's other environments, by environment
     */
    public void requireNoOverlap(SortedMap<String, Ledger> others) {
        // With an unchanged selector, an overlap can only come from changed labels. A member that then matches two
        // environments counts as refusing the deployment, and does not fail this check.
        if (ledger.liveHead()
                .filter(head -> Selectors.areEquivalent(head.selector(), selector))
                .isPresent()) {
            return;
        }
        others.forEach((environment, other) -> other.liveHead().ifPresent(head -> {
            List<String> overlappingMembers = Stream.concat(
                            survey.membersWith(Report.Flag.OVERLAP).stream(), survey.silent().stream())
                    .filter(member -> survey.matches().test(member, head.selector()))
                    .toList();
            if (!overlappingMembers.isEmpty() || Selectors.eitherImplies(selector, head.selector())) {
                throw new CommandRefusedException(
                        "cannot deploy " + name + " to " + Selectors.displayText(selector)
                                + ": that overlaps with the environment "
                                + Environments.displayName(environment) + " (" + Selectors.displayText(head.selector())
                                + ")"
                                + (overlappingMembers.isEmpty()
                                        ? ""
                                        : " on " + Commands.abbreviatedList(overlappingMembers))
                                + "; select other members with --where, or end that environment with 'banyan deployment remove'");
            }
        }));
    }

    /** Describes how the selector differs from the current one; empty if it does not, or there is no current one. */
    public Optional<String> describeChange() {
        return ledger.liveHead()
                .filter(head -> !Selectors.areEquivalent(head.selector(), selector))
                .map(head -> {
                    List<String> added = survey.selectedMembers()
                            .filter(member -> !survey.matches().test(member, head.selector()))
                            .toList();
                    List<String> dropped = survey.membersIn(Report.State.OTHER).stream()
                            .filter(member -> head.selector().isEmpty()
                                    ? head.progress().targets().missed().containsKey(member)
                                    : survey.matches().test(member, head.selector()))
                            .toList();
                    return "the selector of " + name + " changes from " + Selectors.displayText(head.selector())
                            + " to "
                            + Selectors.displayText(selector)
                            + (added.isEmpty() ? "" : "; newly selected: " + Commands.abbreviatedList(added))
                            + (dropped.isEmpty()
                                    ? ""
                                    : "; no longer selected, and keeping the version that is running there: "
                                            + Commands.abbreviatedList(dropped))
                            + (Selectors.areDisjoint(head.selector(), selector)
                                    ? "; new members with " + head.selector()
                                            + " will get nothing, so use --environment to deploy to both"
                                    : "");
                });
    }
}
