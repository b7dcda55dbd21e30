package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Starts the nodes of the demo, joins them to the group, and stops them. */
final class Fleet implements AutoCloseable {
    static final String GROUP = "demo";

    /** More concurrent starts would compete for the CPUs and time out. */
    private static final int STARTS_AT_ONCE = 3;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** How long to wait for the nodes to stop. A slower node ends with the JVM, because its threads are daemons. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Function<OverlaySettings, Overlay> starter;
    private final ExecutorService startExecutor =
            Executors.newFixedThreadPool(STARTS_AT_ONCE, new DefaultThreadFactory("demo-start", true));
    /** All nodes that were started, including killed ones. Guarded by itself. */
    private final List<Overlay> overlays = new ArrayList<>();

    private volatile boolean closed;

    /** @param starter starts a node, as {@link Overlay#start} does */
    Fleet(Function<OverlaySettings, Overlay> starter) {
        this.starter = starter;
    }

    /**
     * Starts the source as a core node and then the others as edge nodes, and joins them to the group.
     *
     * @param locations the locations of the nodes, with the source first
     * @param onJoined called for each node as soon as it has joined; on any thread, possibly concurrently
     * @return the nodes in the order of their locations
     * @throws BenchException naming the nodes that did not start or join
     */
    List<DemoNode> start(
            List<Location> locations,
            DemoSettings settings,
            Workspace workspace,
            Waits waits,
            Screen screen,
            Consumer<DemoNode> onJoined) {
        Map<Location, CompletableFuture<DemoNode>> nodes = new LinkedHashMap<>();
        Location sourceLocation = locations.getFirst();
        CompletableFuture<Overlay> sourceStart = startAsync(settings.ofSource(sourceLocation));
        awaitAll(Map.of(sourceLocation, sourceStart), "start", "not started", waits);
        Overlay source = sourceStart.join();
        nodes.put(sourceLocation, join(source, sourceLocation, workspace, onJoined));
        Map<Location, CompletableFuture<Overlay>> starts = new LinkedHashMap<>();
        for (Location location : locations.subList(1, locations.size())) {
            CompletableFuture<Overlay> start = startAsync(settings.ofReceiver(location, source.dataAddress()));
            starts.put(location, start);
            nodes.put(location, start.thenCompose(overlay -> join(overlay, location, workspace, onJoined)));
        }
        awaitAll(starts, "start", "not started", waits);
        screen.print(locations.size() + " nodes started");
        awaitAll(nodes, "join", "not attached to the tree", waits);
        return nodes.values().stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<Overlay> startAsync(OverlaySettings settings) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (closed) {
                        throw new BenchException("the demo has ended");
                    }
                    Overlay overlay = starter.apply(settings);
                    if (!register(overlay)) {
                        overlay.crash();
                    }
                    return overlay;
                },
                startExecutor);
    }

    /** Adds a started node to the fleet. Returns false if the fleet is already closed; the caller must then stop the node. */
    private boolean register(Overlay overlay) {
        synchronized (overlays) {
            overlays.add(overlay);
            return !closed;
        }
    }

    private static CompletableFuture<DemoNode> join(
            Overlay overlay, Location location, Workspace workspace, Consumer<DemoNode> onJoined) {
        Path directory = workspace.createDirectoryFor(location.node());
        return overlay.join(GROUP).toCompletableFuture().thenApply(group -> {
            DemoNode node = new DemoNode(location, overlay, group, directory);
            onJoined.accept(node);
            return node;
        });
    }

    /** @throws BenchException naming a node that failed, or all nodes that are still pending at the timeout */
    private static <T> void awaitAll(
            Map<Location, CompletableFuture<T>> futures, String step, String pendingState, Waits waits) {
        Waits.Wait wait = waits.begin();
        for (List<String> pending = pending(futures, step); !pending.isEmpty(); pending = pending(futures, step)) {
            if (wait.timedOut(pending, pendingState, pending)) {
                throw new BenchException(wait.timeoutMessage(pendingState, pending));
            }
            wait.pause(POLL_INTERVAL);
        }
    }

    /** Returns the names of the nodes that have not completed the step; throws if a node has failed it. */
    private static <T> List<String> pending(Map<Location, CompletableFuture<T>> futures, String step) {
        List<String> pending = new ArrayList<>();
        futures.forEach((location, future) -> {
            try {
                if (future.getNow(null) == null) {
                    pending.add(location.node());
                }
            } catch (CompletionException e) {
                throw new BenchException("node " + location.node() + " cannot " + step + ": " + messageOf(e), e);
            }
        });
        return pending;
    }

    private static String messageOf(Exception e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** Stops all nodes concurrently. They do not leave gracefully, because no peer remains. Idempotent. */
    @Override
    public void close() {
        List<Overlay> running = closeAndListNodes();
        ExecutorService stopExecutor =
                Executors.newFixedThreadPool(Math.max(1, running.size()), new DefaultThreadFactory("demo-stop", true));
        awaitQuietly(
                running.stream()
                        .map(overlay -> CompletableFuture.runAsync(overlay::crash, stopExecutor))
                        .toList(),
                STOP_TIMEOUT);
        stopExecutor.shutdownNow();
    }

    private List<Overlay> closeAndListNodes() {
        synchronized (overlays) {
            closed = true;
            startExecutor.shutdownNow();
            return List.copyOf(overlays);
        }
    }

    private static void awaitQuietly(List<? extends CompletableFuture<?>> futures, Duration timeout) {
        try {
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
