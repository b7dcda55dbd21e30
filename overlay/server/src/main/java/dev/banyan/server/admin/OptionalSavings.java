package dev.banyan.server.admin;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Omits the traffic savings from a report if collecting them from the members fails or is slow. They are only informative. */
public final class OptionalSavings {
    /** This plus the longest timeout of a query to all members must be less than an admin request's default timeout. */
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private OptionalSavings() {}

    /** Completes with the report that has the savings, or else with {@code withoutSavings}. */
    public static <R> CompletionStage<R> orElse(CompletionStage<R> withSavings, R withoutSavings) {
        return withSavings
                .exceptionally(_ -> withoutSavings)
                .toCompletableFuture()
                .completeOnTimeout(withoutSavings, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
