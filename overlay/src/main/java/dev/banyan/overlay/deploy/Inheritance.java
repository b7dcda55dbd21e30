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
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Completes the options of a deployment from those of the last one. */
record Inheritance(DeploymentKey key, Ledger ledger, DeployOptions given) {
    /**
     * Returns the given selector, or else the last one.
     *
     * @param limit the selector of the members that the client may affect; empty for all
     * @param hasOtherEnvironments whether the name is or was deployed in another environment
     * @throws OverlayException if the selector is omitted and the history leaves its value in doubt
     */
    String selector(String limit, boolean hasOtherEnvironments) {
        if (given.isSet(Option.SELECTOR)) {
            return given.selector().map(Selector::toString).orElse("");
        }
        Generation head = ledger.head().orElse(null);
        boolean isNew = key.environment().isEmpty()
                ? head == null && hasOtherEnvironments
                : ledger.live().isEmpty();
        if (isNew && limit.isEmpty()) {
            throw new OverlayException(key.name() + " has no environment " + Environments.text(key.environment())
                    + " yet; select its members with --where");
        }
        if (head == null) {
            return "";
        }
        List<String> deployed = ledger.generations().stream()
                .map(Generation::intent)
                .dropWhile(Intent::removes)
                .takeWhile(intent -> !intent.removes())
                .filter(intent -> intent.kind() == Intent.Kind.DEPLOY)
                .map(Intent::selector)
                .toList();
        // A rollback restores the selector of an earlier deployment, which may include more members.
        if (!deployed.isEmpty() && !Selectors.implies(head.selector(), deployed.get(0))) {
            throw doubtful("the last deployment of " + key + " went to " + Selectors.text(deployed.get(0))
                    + ", and its rollback has restored the selector of " + Selectors.text(head.selector()));
        }
        // The name serves several stages in turn, so the last one may be the live servers.
        if (deployed.size() > 1
                && Selectors.contradict(deployed.get(0), deployed.get(1))
                && Selectors.implies(deployed.get(1), limit)) {
            throw doubtful("the last two deployments of " + key + " went to different members (" + deployed.get(1)
                    + ", then " + deployed.get(0) + ")");
        }
        return head.selector();
    }

    private static OverlayException doubtful(String reason) {
        return new OverlayException(reason + "; select the members with --where or --all-members");
    }

    /** A rollback repeats the strategy of the deployment that it undoes. */
    private Optional<Strategy> lastStrategy() {
        return ledger.generations().stream()
                .map(Generation::intent)
                .filter(intent -> !intent.removes())
                .map(Intent::strategy)
                .findFirst();
    }

    /** A tolerance that was meant for one emergency must not let every later build fail on more members. */
    private boolean isInheritable(Option option) {
        return !given.isSet(option)
                && switch (option) {
                    case MAX_FAILURES -> false;
                    case MIN_REACHABLE ->
                        lastStrategy()
                                .filter(last -> last.gate().minReachable() > given.minReachable())
                                .isPresent();
                    default -> true;
                };
    }

    Strategy strategy() {
        Strategy own = strategy(given);
        Strategy last = lastStrategy().orElse(own);
        Function<Option, Strategy> from = option -> isInheritable(option) ? last : own;
        int canary = from.apply(Option.CANARY).canary();
        return new Strategy(
                canary,
                from.apply(Option.BATCH).batch(),
                from.apply(Option.BATCH).percent(),
                from.apply(Option.INTERVAL).interval(),
                canary > 0 && from.apply(Option.PROMOTION).manual(),
                from.apply(Option.BY_SITE).bySite(),
                new Strategy.Gate(
                        from.apply(Option.MIN_HEALTHY).gate().minHealthy(),
                        from.apply(Option.HEALTH_TIMEOUT).gate().healthTimeout(),
                        from.apply(Option.MAX_FAILURES).gate().maxFailures(),
                        from.apply(Option.ON_FAILURE).gate().rollsBack(),
                        from.apply(Option.MIN_REACHABLE).gate().minReachable()),
                from.apply(Option.KEEP_VERSIONS).keepVersions(),
                from.apply(Option.BAKE).bake());
    }

    private static Strategy strategy(DeployOptions options) {
        return new Strategy(
                options.canary(),
                options.batch(),
                options.batchIsPercent(),
                options.interval(),
                options.manualPromotion(),
                options.bySite(),
                new Strategy.Gate(
                        options.minHealthy(),
                        options.healthTimeout(),
                        options.maxFailures(),
                        options.rollbackOnFailure(),
                        options.minReachable()),
                options.isSet(Option.KEEP_VERSIONS) ? options.directory().keepVersions() : 1,
                options.bake());
    }

    /** Names the inherited options that differ from the defaults; empty if there are none. */
    Optional<String> note(String selector) {
        Map<Option, String> inherited = arguments(strategy());
        inherited.entrySet().removeAll(arguments(strategy(given)).entrySet());
        if (!given.isSet(Option.SELECTOR)
                && !selector.isEmpty()
                && ledger.head().isPresent()
                && key.environment().isEmpty()) {
            inherited.put(Option.SELECTOR, "--where " + selector);
        }
        return inherited.isEmpty()
                ? Optional.empty()
                : Optional.of("using these options of the last deployment of " + key + ": "
                        + String.join(" ", inherited.values()));
    }

    private static Map<Option, String> arguments(Strategy strategy) {
        Strategy.Gate gate = strategy.gate();
        Map<Option, String> texts = new EnumMap<>(Option.class);
        texts.put(Option.CANARY, "--canary " + strategy.canary());
        texts.put(Option.BATCH, "--batch " + strategy.batch() + (strategy.percent() ? "%" : ""));
        texts.put(Option.INTERVAL, "--interval " + argument(strategy.interval()));
        texts.put(Option.PROMOTION, "--promote " + (strategy.manual() ? "manual" : "auto"));
        texts.put(Option.BY_SITE, strategy.bySite() ? "--by-site" : "--by-site=false");
        texts.put(Option.MIN_HEALTHY, "--min-healthy " + argument(gate.minHealthy()));
        texts.put(Option.HEALTH_TIMEOUT, "--health-timeout " + argument(gate.healthTimeout()));
        texts.put(Option.BAKE, "--bake " + argument(strategy.bake()));
        texts.put(Option.MAX_FAILURES, "--max-failures " + gate.maxFailures());
        texts.put(Option.ON_FAILURE, "--on-failure " + (gate.rollsBack() ? "rollback" : "pause"));
        texts.put(Option.MIN_REACHABLE, "--min-reachable " + gate.minReachable() + "%");
        texts.put(Option.KEEP_VERSIONS, "--keep-versions " + strategy.keepVersions());
        return texts;
    }

    private static String argument(Duration time) {
        return time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
    }
}
