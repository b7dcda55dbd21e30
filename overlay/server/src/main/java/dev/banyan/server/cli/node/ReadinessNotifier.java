package dev.banyan.server.cli.node;

import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.daemon.RunningNode;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import picocli.CommandLine.TypeConversionException;

/**
 * Notifies systemd when the node is ready, or why it is not. Does nothing unless the unit has {@code Type=notify}. Used by one thread; blocking.
 *
 * <p>A start fails if the node does not reach its cluster within {@code BANYAN_READY_TIMEOUT} (if set), so an active
 * unit implies a connected node. A marker file in the unit's runtime directory records the failure. The next start then
 * waits longer before it fails, because the node can serve its cache while it waits, even if its seeds are down. That
 * wait is limited too, because commands and other units may be waiting for the start.
 */
final class ReadinessNotifier {
    private static final String TIMEOUT_VARIABLE = "BANYAN_READY_TIMEOUT";
    private static final String READY = "READY=1";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL_AFTER_FAILURE = Duration.ofSeconds(1);

    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(10);
    private static final Duration EXTRA_WAIT_AFTER_FAILURE = Duration.ofMinutes(10);

    /** Added when systemd's start timeout is extended, so that the node has time to report a failure and stop. */
    private static final Duration EXIT_ALLOWANCE = Duration.ofMinutes(2);

    /** Keeps a notification within systemd's receive buffer. */
    private static final int STATUS_CHARS_MAX = 1000;

    private final Map<String, String> environment;
    private final Consumer<List<String>> systemd;
    private final LongSupplier nanoClock;

    ReadinessNotifier(Map<String, String> environment, Consumer<List<String>> systemd, LongSupplier nanoClock) {
        this.environment = environment;
        this.systemd = systemd;
        this.nanoClock = nanoClock;
    }

    private boolean hasNotifySocket() {
        return environment.containsKey("NOTIFY_SOCKET");
    }

    /** Blocks until the node is ready or has ended. Throws a {@link CommandFailedException} on timeout. */
    void awaitReady(RunningNode node, CompletableFuture<?> ended) {
        if (!hasNotifySocket()) {
            return;
        }
        Optional<Duration> timeout = configuredTimeout();
        boolean hasFailedBefore =
                timeout.isPresent() && failureMarker().toFile().delete();
        Optional<Duration> effectiveTimeout =
                timeout.map(time -> hasFailedBefore ? time.plus(EXTRA_WAIT_AFTER_FAILURE) : time);
        long startNanos = nanoClock.getAsLong();
        Duration nextStatusAfter = Duration.ZERO;
        while (!ended.isDone()) {
            Optional<String> problem = node.healthProblem();
            if (problem.isEmpty()) {
                systemd.accept(List.of(READY, statusLine(node.summary())));
                return;
            }
            Duration waited = Duration.ofNanos(nanoClock.getAsLong() - startNanos);
            if (effectiveTimeout.isPresent() && waited.compareTo(effectiveTimeout.get()) >= 0) {
                throw markStartFailed("the node is not ready after " + Durations.format(effectiveTimeout.get()) + ": "
                        + problem.get());
            }
            if (hasFailedBefore && waited.compareTo(nextStatusAfter) >= 0) {
                nextStatusAfter = waited.plus(STATUS_INTERVAL);
                Duration left = effectiveTimeout.orElseThrow().minus(waited).plus(EXIT_ALLOWANCE);
                systemd.accept(List.of(
                        "EXTEND_TIMEOUT_USEC=" + TimeUnit.MICROSECONDS.convert(left),
                        statusLine("the node is not ready: " + problem.get())));
            }
            Waiting.pause(hasFailedBefore ? POLL_INTERVAL_AFTER_FAILURE : POLL_INTERVAL);
        }
    }

    /** Sends the failure's message to systemd, which shows it in {@code systemctl status}. */
    void reportFailure(RuntimeException failure) {
        if (hasNotifySocket()) {
            systemd.accept(List.of(statusLine(String.valueOf(failure.getMessage()))));
        }
    }

    private Optional<Duration> configuredTimeout() {
        String text = environment.getOrDefault(TIMEOUT_VARIABLE, "");
        if (text.isEmpty()) {
            return Optional.empty();
        }
        if (!environment.containsKey("RUNTIME_DIRECTORY")) {
            throw CommandFailedException.usage(TIMEOUT_VARIABLE
                    + " needs RuntimeDirectory=banyan and RuntimeDirectoryPreserve=restart in the unit");
        }
        try {
            return Optional.of(new DurationConverter().convert(text));
        } catch (TypeConversionException e) {
            throw CommandFailedException.usage(TIMEOUT_VARIABLE + ": " + e.getMessage());
        }
    }

    private Path failureMarker() {
        return Path.of(environment.getOrDefault("RUNTIME_DIRECTORY", "").split(":", 2)[0], "start-failed");
    }

    private CommandFailedException markStartFailed(String cause) {
        try {
            Files.createFile(failureMarker());
            return new CommandFailedException(
                    cause + "; it keeps trying after its automatic restart; run 'banyan doctor'");
        } catch (IOException e) {
            return new CommandFailedException(cause + "; also, " + failureMarker() + " cannot be created", e);
        }
    }

    /** Replaces control characters, because a newline in a peer's text could add an assignment such as READY=1. */
    private static String statusLine(String text) {
        return "STATUS="
                + text.substring(0, Math.min(text.length(), STATUS_CHARS_MAX)).replaceAll("\\p{Cc}+", " ");
    }
}
