package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployOptions.Option;
import dev.banyan.overlay.Selector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The fields for {@link DeployOptions} that deployments and promotions share. */
public record RolloutFields(
        Optional<String> where,
        Optional<Boolean> allMembers,
        Optional<Integer> canary,
        Optional<Integer> batch,
        Optional<Integer> batchPercent,
        Optional<Integer> intervalMillis,
        Optional<Boolean> manualPromotion,
        Optional<Boolean> bySite,
        Optional<Integer> minHealthyMillis,
        Optional<Integer> healthTimeoutMillis,
        Optional<Integer> maxFailures,
        Optional<Boolean> pauseOnFailure,
        Optional<Integer> minReachablePercent,
        boolean supersede,
        ApplicationFields application,
        List<String> shared,
        Optional<String> message,
        Optional<List<String>> unshared,
        Optional<Integer> bakeMillis) {
    /** Omits the options that are not set, so that the node can inherit them. */
    static RolloutFields of(DeployOptions options) {
        return new RolloutFields(
                options.selector().map(Selector::toString),
                onlyIf(options.isSet(Option.SELECTOR) && options.selector().isEmpty(), true),
                onlyIf(options.isSet(Option.CANARY), options.canary()),
                onlyIf(options.batch() > 0 && !options.batchIsPercent(), options.batch()),
                onlyIf(options.batchIsPercent(), options.batch()),
                onlyIf(options.isSet(Option.INTERVAL), millis(options.interval())),
                onlyIf(options.isSet(Option.PROMOTION), options.manualPromotion()),
                onlyIf(options.isSet(Option.BY_SITE), options.bySite()),
                onlyIf(options.isSet(Option.MIN_HEALTHY), millis(options.minHealthy())),
                onlyIf(options.isSet(Option.HEALTH_TIMEOUT), millis(options.healthTimeout())),
                onlyIf(options.isSet(Option.MAX_FAILURES), options.maxFailures()),
                onlyIf(options.isSet(Option.ON_FAILURE), !options.rollbackOnFailure()),
                onlyIf(options.isSet(Option.MIN_REACHABLE), options.minReachable()),
                options.supersede(),
                ApplicationFields.of(options),
                options.shared(),
                Optional.of(options.message()),
                onlyIf(!options.unshared().isEmpty(), options.unshared()),
                onlyIf(options.isSet(Option.BAKE), millis(options.bake())));
    }

    private static int millis(Duration duration) {
        return Math.toIntExact(duration.toMillis());
    }

    DeployOptions options() {
        if (batch.isPresent() && batchPercent.isPresent()) {
            throw new BadRequestException("the body has both 'batch' and 'batchPercent'; send one of them");
        }
        if (where.isPresent() && allMembers.orElse(false)) {
            throw new BadRequestException("the body has both 'where' and 'allMembers'; send one of them");
        }
        try {
            DeployOptions options = DeployOptions.defaults()
                    .withSupersede(supersede)
                    .withShared(shared)
                    .withUnshared(unshared.orElse(List.of()))
                    .withMessage(message.orElse(""));
            options = where.map(RequestValues::selector)
                    .map(options::withSelector)
                    .orElse(options);
            options = application.applyTo(options);
            options = canary.map(options::withCanary).orElse(options);
            options = batch.map(options::withBatch).orElse(options);
            options = batchPercent.map(options::withBatchPercent).orElse(options);
            options = maxFailures.map(options::withMaxFailures).orElse(options);
            options = minReachablePercent.map(options::withMinReachable).orElse(options);
            options = manualPromotion.map(options::withManualPromotion).orElse(options);
            options = bySite.map(options::withBySite).orElse(options);
            options = pauseOnFailure
                    .map(pause -> !pause)
                    .map(options::withRollbackOnFailure)
                    .orElse(options);
            options = intervalMillis
                    .map(Duration::ofMillis)
                    .map(options::withInterval)
                    .orElse(options);
            options = minHealthyMillis
                    .map(Duration::ofMillis)
                    .map(options::withMinHealthy)
                    .orElse(options);
            options = healthTimeoutMillis
                    .map(Duration::ofMillis)
                    .map(options::withHealthTimeout)
                    .orElse(options);
            options = bakeMillis.map(Duration::ofMillis).map(options::withBake).orElse(options);
            return allMembers.orElse(false) ? options.withAllMembers() : options;
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }
}
