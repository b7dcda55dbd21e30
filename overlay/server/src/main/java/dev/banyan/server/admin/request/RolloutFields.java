package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeployOptions.Option;
import dev.banyan.overlay.Selector;
import java.util.List;
import java.util.Optional;

/**
 * The request fields for {@link DeployOptions} that deployments and promotions have in common. {@code where} is the
 * selector. {@code shared} lists the paths whose data outlives a version, and {@code unshared} those to stop sharing.
 */
public record RolloutFields(
        Optional<String> where,
        Optional<Boolean> allMembers,
        StrategyFields strategy,
        boolean supersede,
        ApplicationFields application,
        List<String> shared,
        Optional<String> message,
        Optional<List<String>> unshared) {
    /** Omits the options that are not set, so that they can be inherited from an earlier deployment. */
    static RolloutFields of(DeployOptions options) {
        return new RolloutFields(
                options.selector().map(Selector::toString),
                onlyIf(options.isSet(Option.SELECTOR) && options.selector().isEmpty(), true),
                StrategyFields.of(options),
                options.supersede(),
                ApplicationFields.of(options),
                options.shared(),
                Optional.of(options.message()),
                onlyIf(!options.unshared().isEmpty(), options.unshared()));
    }

    DeployOptions options() {
        if (strategy.values().keySet().containsAll(List.of("batch", "batchPercent"))) {
            throw new BadRequestException("the body has both 'batch' and 'batchPercent'; send one of them");
        }
        if (where.isPresent() && allMembers.orElse(false)) {
            throw new BadRequestException("the body has both 'where' and 'allMembers'; send one of them");
        }
        return BadRequestException.validating(() -> {
            DeployOptions options = DeployOptions.defaults()
                    .withSupersede(supersede)
                    .withShared(shared)
                    .withUnshared(unshared.orElse(List.of()))
                    .withMessage(message.orElse(""));
            options = where.map(RequestValues::selector)
                    .map(options::withSelector)
                    .orElse(options);
            options = strategy.applyTo(application.applyTo(options));
            return allMembers.orElse(false) ? options.withAllMembers() : options;
        });
    }
}
