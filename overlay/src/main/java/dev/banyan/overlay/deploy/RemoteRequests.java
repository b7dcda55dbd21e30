package dev.banyan.overlay.deploy;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.threads.Futures;
import dev.banyan.overlay.deploy.common.DeployContext;
import dev.banyan.overlay.deploy.core.Attribution;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.RequestQueue;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queues the deployments of remote clients, and executes a repeated request only once. Thread-safe; no method blocks. */
final class RemoteRequests {
    /**
     * The maximum number of cached results. After eviction, a repeated request is still recognised if the generation
     * that it created is in the deployment's history.
     */
    private static final int RESULTS_MAX = 1000;

    private final DeployContext context;

    // Guarded by this object.
    private final Map<DeploymentKey, RequestQueue> queues = new HashMap<>();
    private final Map<String, CompletableFuture<OperatorCommands.Started>> results = new BoundedMap<>(RESULTS_MAX);

    RemoteRequests(DeployContext context) {
        this.context = context;
    }

    /** Executes a command, unless it repeats a remote request that is executing or has succeeded. */
    CompletableFuture<OperatorCommands.Started> executeOnce(
            CommandCall call, Supplier<CompletableFuture<OperatorCommands.Started>> command) {
        if (!call.isRemote()) {
            return command.get();
        }
        DeploymentKey key = call.key();
        String id = call.requestId();
        CompletableFuture<OperatorCommands.Started> result = new CompletableFuture<>();
        synchronized (this) {
            CompletableFuture<OperatorCommands.Started> earlier = results.get(id);
            if (earlier != null) {
                return earlier.copy();
            }
            if (context.trusted(key).find(id).isPresent()) {
                return CompletableFuture.completedFuture(new OperatorCommands.Started(id, List.of()));
            }
            results.put(id, result);
        }
        var _ = CompletableFuture.completedFuture(command)
                .thenCompose(Supplier::get)
                .whenComplete((started, failure) -> {
                    requestEnded(key, id, failure);
                    Futures.complete(result, started, failure);
                });
        return result.copy();
    }

    private synchronized void requestEnded(DeploymentKey key, String id, @Nullable Throwable failure) {
        if (failure != null) {
            results.remove(id);
        }
        RequestQueue queue = queues.get(key);
        if (queue != null && !(failure != null && failure.getCause() instanceof DeploymentBusyException)) {
            queue.remove(id);
        }
        queues.values().removeIf(one -> one.isEmpty(context.nowNanos()));
    }

    /**
     * Queues the request or renews its position. Throws {@link DeploymentBusyException} if a rollout is advancing or
     * another request is ahead. Call it only from a command passed to {@link #executeOnce}, which dequeues the request
     * when the command ends in any other way.
     */
    synchronized void requireTurn(CommandCall call) {
        DeploymentKey key = call.key();
        Optional<Generation> running =
                context.trusted(key).liveHead().filter(head -> head.phase().isAdvancing());
        int ahead = queues.computeIfAbsent(key, _ -> new RequestQueue())
                .poll(context.nowNanos(), call.requestId(), running.isPresent());
        if (running.isPresent() || ahead > 0) {
            String queued = ahead == 1 ? "1 earlier request" : ahead + " earlier requests";
            throw new DeploymentBusyException(key + " is busy with "
                    + running.map(head -> describe(head) + (ahead == 0 ? "" : " and " + queued))
                            .orElse(queued));
        }
    }

    private static String describe(Generation running) {
        Attribution by = running.intent().attribution();
        return "generation " + running.intent().number() + " from "
                + (by.subject().isEmpty() ? running.intent().author() : by.subject())
                + (by.job().isEmpty() ? "" : " (" + by.job() + ")");
    }
}
