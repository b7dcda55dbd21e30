package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployOptions.Option;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.deploy.core.Environments;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** For each option that {@code given} omits, supplies the value of the last deployment in the ledger. */
record OptionInheritance(DeploymentKey key, Ledger ledger, DeployOptions given) {
    /**
     * Returns the given selector, or else the head's selector; empty (all members) if there is no head.
     *
     * @param allowedSelector the selector of the members that the client may affect; empty for all
     * @param hasOtherEnvironments whether the name is or was deployed in another environment
     * @throws OverlayException if the selector is omitted and the history is ambiguous, or if it is omitted for a new
     *     environment and {@code allowedSelector} is empty
     */
    String selector(String allowedSelector, boolean hasOtherEnvironments) {
        if (given.isSet(Option.SELECTOR)) {
            return given.selector().map(Selector::toString).orElse("");
        }
        Generation head = ledger.head().orElse(null);
        boolean isNewEnvironment = key.environment().isEmpty()
                ? head == null && hasOtherEnvironments
                : ledger.liveHead().isEmpty();
        if (isNewEnvironment && allowedSelector.isEmpty()) {
            throw new OverlayException(key.name() + " has no environment " + Environments.displayName(key.environment())
                    + " yet; select its members with --where");
        }
        if (head == null) {
            return "";
        }
        List<String> recentSelectors = ledger.generations().stream()
                .map(Generation::intent)
                .dropWhile(Intent::removes)
                .takeWhile(intent -> !intent.removes())
                .filter(intent -> intent.kind() == Intent.Kind.DEPLOY)
                .map(Intent::selector)
                .toList();
        // A rollback restores the selector of an earlier deployment, which may include more members.
        if (!recentSelectors.isEmpty() && !Selectors.implies(head.selector(), recentSelectors.get(0))) {
            throw ambiguous("the last deployment of " + key + " went to "
                    + Selectors.displayText(recentSelectors.get(0)) + ", and its rollback has restored the selector of "
                    + Selectors.displayText(head.selector()));
        }
        // If the name is deployed alternately to test and production members, the last selector may be the wrong one.
        if (recentSelectors.size() > 1
                && Selectors.areDisjoint(recentSelectors.get(0), recentSelectors.get(1))
                && Selectors.implies(recentSelectors.get(1), allowedSelector)) {
            throw ambiguous("the last two deployments of " + key + " went to different members ("
                    + recentSelectors.get(1) + ", then " + recentSelectors.get(0) + ")");
        }
        return head.selector();
    }

    private static OverlayException ambiguous(String reason) {
        return new OverlayException(reason + "; select the members with --where or --all-members");
    }

    /** Returns the last generation's strategy, skipping removals. Rollbacks count, because they repeat the strategy of the deployment that they undo. */
    private Optional<Strategy> lastStrategy() {
        return ledger.generations().stream()
                .map(Generation::intent)
                .filter(intent -> !intent.removes())
                .map(Intent::strategy)
                .findFirst();
    }

    Strategy strategy() {
        Optional<Strategy> last = lastStrategy();
        Map<String, Long> values = new TreeMap<>();
        for (RolloutOption option : RolloutOption.values()) {
            long givenOrDefault = option.valueIn(given);
            values.put(
                    option.field,
                    last.isEmpty() || option.isSetIn(given)
                            ? givenOrDefault
                            : option.inheritedValue(
                                    last.get().values().getOrDefault(option.field, 0L), givenOrDefault));
        }
        if (values.getOrDefault(RolloutOption.CANARY.field, 0L) == 0) {
            values.put(RolloutOption.PROMOTION.field, 0L);
        }
        return Strategy.of(
                values,
                given.isSet(Option.KEEP_VERSIONS)
                        ? given.directory().keepVersions()
                        : last.map(Strategy::keepVersions).orElse(1));
    }

    /** Returns a note for the user that lists the inherited options that differ from the defaults, if any. */
    Optional<String> inheritedOptionsNote(String selector) {
        List<String> inherited = new ArrayList<>();
        if (!given.isSet(Option.SELECTOR)
                && !selector.isEmpty()
                && ledger.head().isPresent()
                && key.environment().isEmpty()) {
            inherited.add("--where " + selector);
        }
        Strategy strategy = strategy();
        for (RolloutOption option : RolloutOption.values()) {
            long value = strategy.values().getOrDefault(option.field, 0L);
            if (value != option.valueIn(given)) {
                inherited.add(option.asArgument(value));
            }
        }
        if (!given.isSet(Option.KEEP_VERSIONS) && strategy.keepVersions() != 1) {
            inherited.add("--keep-versions " + strategy.keepVersions());
        }
        return inherited.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "using these options of the last deployment of " + key + ": " + String.join(" ", inherited));
    }
}
