package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Selector;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The fields for {@link DeployOptions} that deployments and promotions share. */
public record RolloutFields(
        Optional<String> where,
        Optional<Integer> canary,
        Optional<Integer> batch,
        Optional<Integer> batchPercent,
        Optional<Integer> intervalMillis,
        boolean manualPromotion,
        boolean bySite,
        Optional<Integer> minHealthyMillis,
        Optional<Integer> healthTimeoutMillis,
        Optional<Integer> maxFailures,
        boolean pauseOnFailure,
        Optional<Integer> minReachablePercent,
        boolean supersede,
        List<String> shared,
        Optional<String> message,
        Optional<List<String>> unshared,
        Optional<Integer> bakeMillis) {
    static RolloutFields of(DeployOptions options) {
        return new RolloutFields(
                options.selector().map(Selector::toString),
                Optional.of(options.canary()),
                onlyIf(options.batch() > 0 && !options.batchIsPercent(), options.batch()),
                onlyIf(options.batchIsPercent(), options.batch()),
                Optional.of(millis(options.interval())),
                options.manualPromotion(),
                options.bySite(),
                Optional.of(millis(options.minHealthy())),
                Optional.of(millis(options.healthTimeout())),
                Optional.of(options.maxFailures()),
                !options.rollbackOnFailure(),
                Optional.of(options.minReachable()),
                options.supersede(),
                options.shared(),
                Optional.of(options.message()),
                onlyIf(!options.unshared().isEmpty(), options.unshared()),
                onlyIf(!options.bake().isZero(), millis(options.bake())));
    }

    private static int millis(Duration duration) {
        return Math.toIntExact(duration.toMillis());
    }

    DeployOptions options() {
        if (batch.isPresent() && batchPercent.isPresent()) {
            throw new BadRequestException("the body has both 'batch' and 'batchPercent'; send one of them");
        }
        try {
            DeployOptions options = DeployOptions.defaults()
                    .withManualPromotion(manualPromotion)
                    .withBySite(bySite)
                    .withRollbackOnFailure(!pauseOnFailure)
                    .withSupersede(supersede)
                    .withShared(shared)
                    .withUnshared(unshared.orElse(List.of()))
                    .withMessage(message.orElse(""));
            options = where.map(RequestValues::selector)
                    .map(options::withSelector)
                    .orElse(options);
            options = canary.map(options::withCanary).orElse(options);
            options = batch.map(options::withBatch).orElse(options);
            options = batchPercent.map(options::withBatchPercent).orElse(options);
            options = maxFailures.map(options::withMaxFailures).orElse(options);
            options = minReachablePercent.map(options::withMinReachable).orElse(options);
            return options.withInterval(duration(intervalMillis, options.interval()))
                    .withMinHealthy(duration(minHealthyMillis, options.minHealthy()))
                    .withBake(duration(bakeMillis, options.bake()))
                    .withHealthTimeout(duration(healthTimeoutMillis, options.healthTimeout()));
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }

    private static Duration duration(Optional<Integer> millis, Duration fallback) {
        return millis.map(Duration::ofMillis).orElse(fallback);
    }
}
