package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployOptions.Option;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.deploy.core.Strategy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Completes the options of a deployment from those of the last one.
 *
 * @param isStrict whether every omitted option is inherited. Otherwise only a named environment inherits, and only its selector and waves
 */
record Inheritance(DeploymentKey key, Ledger ledger, DeployOptions given, boolean isStrict) {
    /** The end of each warning that strict mode would have made unnecessary. */
    static final String REMEDY = "set banyan.deploy.strict = on";

    /**
     * The selector.
     *
     * @param hasLimit whether the client has a limit, which can select the members of a new environment
     */
    String selector(boolean hasLimit) {
        if (given.isSet(Option.SELECTOR)) {
            return given.selector().map(Selector::toString).orElse("");
        }
        boolean isNamed = !key.environment().isEmpty();
        if (isNamed && ledger.live().isEmpty() && !hasLimit) {
            throw new OverlayException(
                    key.name() + " has no environment " + key.environment() + " yet; select its members with --where");
        }
        Generation head = (isStrict ? ledger.head() : ledger.live().filter(any -> isNamed)).orElse(null);
        if (head == null) {
            return "";
        }
        // A rollback restores the selector of an earlier deployment, which may include more members.
        String last = lastDeployment().map(Intent::selector).orElseGet(head::selector);
        if (isStrict && !Selectors.implies(head.selector(), last)) {
            throw new OverlayException("the last deployment of " + key + " went to " + Selectors.text(last)
                    + ", and its rollback has restored the selector of " + Selectors.text(head.selector())
                    + "; select the members with --where or --all-members");
        }
        return head.selector();
    }

    private Optional<Intent> lastDeployment() {
        return ledger.generations().stream()
                .map(Generation::intent)
                .filter(intent -> intent.kind() == Intent.Kind.DEPLOY)
                .findFirst();
    }

    /** A rollback repeats the strategy of the deployment that it undoes. */
    private Optional<Strategy> lastStrategy() {
        return ledger.generations().stream()
                .map(Generation::intent)
                .filter(intent -> !intent.removes())
                .map(Intent::strategy)
                .findFirst();
    }

    Strategy strategy() {
        if (isStrict) {
            return inheriting(this::isInheritable);
        }
        boolean keepsWaves = !key.environment().isEmpty()
                && ledger.live().isPresent()
                && given.canary() == 0
                && given.batch() == 0
                && !given.bySite();
        return inheriting(option -> keepsWaves
                && switch (option) {
                    case CANARY, BATCH, PROMOTION, BY_SITE -> true;
                    case INTERVAL -> given.interval().isZero();
                    default -> false;
                });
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

    private Strategy inheriting(Predicate<Option> inherits) {
        Strategy own = strategy(given);
        Strategy last = lastStrategy().orElse(own);
        Function<Option, Strategy> from = option -> inherits.test(option) ? last : own;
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
                own.keepVersions(),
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
                options.directory().keepVersions(),
                options.bake());
    }

    /** Names the options that are inherited, and those that only strict mode would inherit. */
    List<String> notes(String selector) {
        List<String> notes = new ArrayList<>();
        boolean omitsSelector = !given.isSet(Option.SELECTOR);
        String lastSelector = ledger.head().map(Generation::selector).orElse("");
        Strategy used = strategy();
        List<String> inherited = difference(used, strategy(given), any -> true);
        if (isStrict
                && omitsSelector
                && !lastSelector.isEmpty()
                && key.environment().isEmpty()) {
            inherited.add(0, "--where " + lastSelector);
        }
        if (!inherited.isEmpty()) {
            notes.add(
                    isStrict
                            ? "using these options of the last deployment of " + key + ": "
                                    + String.join(" ", inherited)
                            : "using the waves of the last deployment of " + key
                                    + "; --canary or --batch overrides them");
        }
        List<String> dropped = difference(inheriting(this::isInheritable), used, this::isInheritable);
        if (omitsSelector && !Selectors.implies(selector, lastSelector)) {
            dropped.add(0, "--where " + lastSelector);
        }
        if (!dropped.isEmpty() && ledger.live().isPresent()) {
            notes.add("the last deployment of " + key + " had " + String.join(" ", dropped)
                    + ", and this one does not; to inherit omitted options, " + REMEDY);
        }
        return notes;
    }

    /** The options of the first strategy that have another value in the second. */
    private static List<String> difference(Strategy one, Strategy other, Predicate<Option> which) {
        Map<Option, String> texts = arguments(one);
        texts.entrySet().removeAll(arguments(other).entrySet());
        texts.keySet().removeIf(which.negate());
        return new ArrayList<>(texts.values());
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
        return texts;
    }

    private static String argument(Duration time) {
        return time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms";
    }
}
