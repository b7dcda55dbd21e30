package dev.banyan.server.admin;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Adds savings to a report. They are only informative, so the report is sent without them if they fail or are late. */
public final class OptionalSavings {
    /** Together with the longest survey, within the default timeout of an admin request. */
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private OptionalSavings() {}

    /** Completes with the report that has the savings, or else with {@code plain}. */
    public static <R> CompletionStage<R> orElse(CompletionStage<R> withSavings, R plain) {
        return withSavings
                .exceptionally(failure -> plain)
                .toCompletableFuture()
                .completeOnTimeout(plain, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
