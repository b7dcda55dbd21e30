package dev.banyan.spring;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Joins a group during start-up, with a timeout. */
final class AutoJoin {
    static final String TIMEOUT_KEY = "banyan.auto-join-timeout";

    /** Twice the default of {@code banyan.membership.found-after}, so that any seed has time to start a new cluster. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);

    private AutoJoin() {}

    static Duration timeout(Environment environment) {
        Duration timeout =
                Binder.get(environment).bind(TIMEOUT_KEY, Duration.class).orElse(DEFAULT_TIMEOUT);
        if (!timeout.isPositive()) {
            throw NodeStartException.invalidSetting(
                    TIMEOUT_KEY + ": must be a positive duration, was " + timeout, null);
        }
        return timeout;
    }

    /** Blocks until the node has joined; throws {@link NodeStartException} if the join fails or times out. */
    static Group join(Overlay node, String group, Duration timeout) {
        String messagePrefix = "node " + node.name() + " did not join group '" + group + "'";
        try {
            CompletableFuture<Group> joined = node.join(group).toCompletableFuture();
            CompletableFuture.anyOf(node.ended().toCompletableFuture(), joined)
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (!joined.isDone()) {
                throw failure(messagePrefix + ": the node has stopped", null);
            }
            return joined.get();
        } catch (OverlayException e) {
            throw NodeStartException.invalidSetting("banyan.group: " + e.getMessage(), e);
        } catch (ExecutionException e) {
            throw failure(messagePrefix + ": " + NodeHealth.reason(e), e);
        } catch (TimeoutException e) {
            Object reason = NodeHealth.of(node).details().getOrDefault(NodeHealth.REASON, "no reason is known");
            throw failure(messagePrefix + " within " + timeout.toMillis() + " ms: " + reason, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(messagePrefix + ": start-up was interrupted", e);
        }
    }

    private static NodeStartException failure(String message, @Nullable Throwable cause) {
        return new NodeStartException(
                message,
                "Check that the seeds are running and reachable, and that banyan.name is unique. To wait longer, raise "
                        + TIMEOUT_KEY + ". To start without a Group bean, set " + Switches.AUTO_JOIN + "=false.",
                cause);
    }
}
