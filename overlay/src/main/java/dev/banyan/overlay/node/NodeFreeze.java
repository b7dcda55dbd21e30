package dev.banyan.overlay.node;

import dev.banyan.overlay.OverlaySettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Stops a node's event loops, timer and actors, as SIGSTOP would, by occupying all their threads. The node's sockets stay open. For tests.
 * Thread-safe.
 */
public final class NodeFreeze {
    private static final List<String> DISPATCHERS =
            List.of("pekko.actor.default-dispatcher", "pekko.actor.internal-dispatcher");
    private static final int DISPATCHER_THREADS = 2;

    /** A thread that is not frozen after this time is assumed to be blocked by a frozen thread. */
    private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(2);

    private final CompletableFuture<Boolean> thawed = new CompletableFuture<>();

    private NodeFreeze() {}

    /** Returns settings with a fixed number of dispatcher threads, without which a node cannot be frozen. */
    public static OverlaySettings prepare(OverlaySettings settings) {
        OverlaySettings prepared = settings;
        for (String dispatcher : DISPATCHERS) {
            prepared = prepared.with("banyan." + dispatcher + ".executor", "thread-pool-executor")
                    .with("banyan." + dispatcher + ".thread-pool-executor.fixed-pool-size", DISPATCHER_THREADS);
        }
        return prepared;
    }

    /**
     * Freezes a node whose settings came from {@link #prepare}. Waits up to {@link #FREEZE_TIMEOUT} for its threads.
     *
     * @throws IllegalStateException if the node shares its threads with other nodes
     */
    public static NodeFreeze freeze(OverlayNode node) {
        if (node.settings().light() || node.settings().link().shared()) {
            throw new IllegalStateException("cannot freeze node " + node.name()
                    + ", because it shares threads with other nodes; turn banyan.light and banyan.link.shared off");
        }
        List<Executor> threads = new ArrayList<>(node.singleThreadExecutors());
        List<ActorSystem<?>> systems = new ArrayList<>(List.of(node.system()));
        node.clusterService().ifPresent(cluster -> systems.add(cluster.system()));
        for (ActorSystem<?> system : systems) {
            for (String dispatcher : DISPATCHERS) {
                threads.addAll(Collections.nCopies(
                        DISPATCHER_THREADS, system.dispatchers().lookup(DispatcherSelector.fromConfig(dispatcher))));
            }
        }
        NodeFreeze freeze = new NodeFreeze();
        CountDownLatch occupied = new CountDownLatch(threads.size());
        threads.forEach(thread -> thread.execute(() -> {
            occupied.countDown();
            freeze.thawed.join();
        }));
        try {
            var _ = occupied.await(FREEZE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return freeze;
    }

    /** Lets the node continue. Idempotent. */
    public void thaw() {
        thawed.complete(true);
    }
}
