package dev.banyan.bench.harness;

import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits with a timeout. Each method throws a {@link BenchException} if the thread is interrupted. */
public final class Await {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(90);

    private Await() {}

    /** Like {@link #result(CompletionStage, String, Duration)}, with a timeout of 90 s, which suits calls to an embedded node. */
    public static <T> T result(CompletionStage<T> stage, String what) {
        return result(stage, what, DEFAULT_TIMEOUT);
    }

    /**
     * Returns the result of a stage.
     *
     * @param what names the operation in error messages
     * @throws BenchException if the stage fails or the timeout expires
     */
    public static <T> T result(CompletionStage<T> stage, String what, Duration timeout) {
        try {
            return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new BenchException(what + " timed out after " + Durations.format(timeout), e);
        } catch (InterruptedException e) {
            throw BenchException.interrupted(e);
        } catch (ExecutionException e) {
            throw new BenchException(
                    e.getCause() instanceof BenchException known
                            ? String.valueOf(known.getMessage())
                            : what + " failed: " + e.getCause(),
                    e);
        }
    }

    /** Polls a condition, and returns whether it became true in time. */
    public static boolean until(Duration timeout, Duration interval, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                return false;
            }
            Pause.of(interval);
        }
        return true;
    }

    /**
     * Polls a value until it meets a condition, and returns it.
     *
     * @param timeoutMessage on timeout, turns the last value into the message of the {@link BenchException}
     */
    public static <T> T value(
            Duration timeout,
            Duration interval,
            Supplier<T> probe,
            Predicate<T> condition,
            Function<T, String> timeoutMessage) {
        long startNanos = System.nanoTime();
        while (true) {
            T value = probe.get();
            if (condition.test(value)) {
                return value;
            }
            if (System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new BenchException(timeoutMessage.apply(value));
            }
            Pause.of(interval);
        }
    }
}
