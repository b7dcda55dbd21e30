package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The ledger (deployment history) of each environment of one deployed name, as seen by one member. Immutable.
 *
 * @param ledgers by environment; the default environment has the empty name
 * @param matches whether a selector, the expression that chooses an environment's members, matches this member
 */
public record Environments(SortedMap<String, Ledger> ledgers, Predicate<String> matches) {
    public static final String DEFAULT_DISPLAY_NAME = "default";

    /** No ledgers, and no selector matches: a follower that is given this value is not a target. */
    public static final Environments NONE = new Environments(new TreeMap<>(), _ -> false);

    public static String displayName(String environment) {
        return environment.isEmpty() ? DEFAULT_DISPLAY_NAME : environment;
    }

    public Ledger ledger(String environment) {
        return ledgers.getOrDefault(environment, Ledger.EMPTY);
    }

    /** The environments that select the member, or that would select it if their rollout were aborted. */
    public List<String> selecting() {
        return ledgers.keySet().stream()
                .filter(environment -> ledger(environment)
                        .liveHead()
                        .filter(head -> matches.test(head.selector()) || matches.test(head.lastStableSelector()))
                        .isPresent())
                .toList();
    }
}
