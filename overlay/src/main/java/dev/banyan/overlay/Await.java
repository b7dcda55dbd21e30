package dev.banyan.overlay;

import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.NonBlockingThread;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Waits for the result of any asynchronous method of the API.
 *
 * <pre>{@code
 * TreeSnapshot tree = Await.result(group.tree(), Duration.ofSeconds(5));
 * }</pre>
 *
 * <p>All blocking methods that take a timeout report errors as {@link #result} does.
 */
public final class Await {

    /** Extra time for an operation to report its own timeout, which has more details. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private Await() {}

    /**
     * Blocks until a stage completes, and returns its value. A timeout or an interrupt does not cancel the operation.
     *
     * @param timeout zero or more
     * @throws OverlayException if the stage fails, with that failure as the cause; on timeout; or if the thread is interrupted, in which case its interrupt flag remains set
     * @throws IllegalArgumentException if the timeout is negative
     * @throws IllegalStateException if this is an event loop thread; see {@link Topic#onMessageInEventLoop}
     */
    public static <T> T result(CompletionStage<T> stage, Duration timeout) {
        return call("Await.result", timeout, () -> stage, () -> "the operation has not completed");
    }

    /**
     * Checks that the timeout is valid and that this thread may block, then starts an operation and waits for its result.
     *
     * @param timeoutDetail describes the unfinished operation, for the message of a timeout
     */
    static <T> T call(
            String method, Duration timeout, Supplier<CompletionStage<T>> operation, Supplier<String> timeoutDetail) {
        Duration validTimeout = validatedTimeout(method, timeout);
        return get(method, operation.get(), validTimeout, timeoutDetail);
    }

    /** Like {@link #call}, for an operation that applies the timeout itself. */
    static <T> T callPassingTimeout(String method, Duration timeout, Function<Duration, CompletionStage<T>> operation) {
        Duration validTimeout = validatedTimeout(method, timeout);
        return get(method, operation.apply(validTimeout), validTimeout.plus(GRACE), () -> "the node does not respond");
    }

    private static Duration validatedTimeout(String method, Duration timeout) {
        NonBlockingThread.rejectBlocking(method);
        return Durations.checkedTimeout(method, timeout);
    }

    private static <T> T get(
            String method, CompletionStage<T> stage, Duration timeout, Supplier<String> timeoutDetail) {
        try {
            return stage.toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            // A new exception, so that the stack trace shows the caller.
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new OverlayException(
                    cause instanceof OverlayException
                            ? String.valueOf(cause.getMessage())
                            : "the operation failed: " + cause,
                    cause);
        } catch (CancellationException e) {
            throw new OverlayException("the operation was cancelled", e);
        } catch (TimeoutException e) {
            throw new OverlayException(
                    Reason.TIMEOUT,
                    method + " timed out after " + Durations.format(timeout) + ": " + timeoutDetail.get(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OverlayException(
                    Reason.INTERRUPTED, method + " was interrupted; the operation may still complete", e);
        }
    }
}
