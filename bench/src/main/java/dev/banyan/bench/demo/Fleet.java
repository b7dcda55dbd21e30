package dev.banyan.bench.demo;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** The nodes of the demo: starts them a few at a time, lets them join the group, stops them all. */
final class Fleet implements AutoCloseable {
    static final String GROUP = "demo";

    /** More at once only fight for the processors and run into each other's time-outs. */
    private static final int STARTS_AT_ONCE = 3;

    private static final Duration LOOK_EVERY = Duration.ofMillis(20);

    /** What has not stopped by then goes with the JVM. */
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    private final Function<OverlaySettings, Overlay> starter;
    private final ExecutorService starting = Threads.daemons("demo-start", STARTS_AT_ONCE);
    /** Guarded by itself; all that ever started, dead ones too. */
    private final List<Overlay> overlays = new ArrayList<>();

    private volatile boolean closed;

    /** @param starter starts a node, as {@link Overlay#start} does */
    Fleet(Function<OverlaySettings, Overlay> starter) {
        this.starter = starter;
    }

    /**
     * Starts the source as a core node and then the others as edge nodes, and lets them join the group.
     *
     * @param places of the nodes; the first is the source's
     * @param joined told of each node as soon as it has its place, on any thread, perhaps several at once
     * @return the nodes in the order of their places
     * @throws DemoException naming those that did not start or join
     */
    List<DemoNode> start(
            List<Location> places,
            DemoSettings settings,
            Workspace workspace,
            Waits waits,
            Screen screen,
            Consumer<DemoNode> joined) {
        Map<Location, CompletableFuture<DemoNode>> nodes = new LinkedHashMap<>();
        Location sourcePlace = places.get(0);
        CompletableFuture<Overlay> sourceStart = startLater(settings.ofSource(sourcePlace));
        awaitAll(Map.of(sourcePlace, sourceStart), "start", "not started", waits);
        Overlay source = sourceStart.join();
        nodes.put(sourcePlace, join(source, sourcePlace, workspace, joined));
        Map<Location, CompletableFuture<Overlay>> starts = new LinkedHashMap<>();
        for (Location place : places.subList(1, places.size())) {
            CompletableFuture<Overlay> start = startLater(settings.ofReceiver(place, source.dataAddress()));
            starts.put(place, start);
            nodes.put(place, start.thenCompose(overlay -> join(overlay, place, workspace, joined)));
        }
        awaitAll(starts, "start", "not started", waits);
        screen.tell(places.size() + " nodes started");
        awaitAll(nodes, "join", "not attached to the tree", waits);
        return nodes.values().stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<Overlay> startLater(OverlaySettings settings) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (closed) {
                        throw new DemoException("the demo has ended");
                    }
                    Overlay overlay = starter.apply(settings);
                    if (!register(overlay)) {
                        overlay.crash();
                    }
                    return overlay;
                },
                starting);
    }

    private boolean register(Overlay overlay) {
        synchronized (overlays) {
            overlays.add(overlay);
            return !closed;
        }
    }

    private static CompletableFuture<DemoNode> join(
            Overlay overlay, Location place, Workspace workspace, Consumer<DemoNode> joined) {
        Path directory = workspace.directoryOf(place.node());
        return overlay.join(GROUP).toCompletableFuture().thenApply(group -> {
            DemoNode node = new DemoNode(place, overlay, group, directory);
            joined.accept(node);
            return node;
        });
    }

    /** @throws DemoException naming a node that failed, or all that have not done it when the wait is given up */
    private static <T> void awaitAll(
            Map<Location, CompletableFuture<T>> steps, String step, String lacking, Waits waits) {
        Waits.Wait wait = waits.begin();
        for (List<String> behind = behind(steps, step); !behind.isEmpty(); behind = behind(steps, step)) {
            if (wait.over(behind, lacking, behind)) {
                throw new DemoException(wait.failure(lacking, behind));
            }
            wait.pause(LOOK_EVERY);
        }
    }

    /** Nodes that have yet to do a step. */
    private static <T> List<String> behind(Map<Location, CompletableFuture<T>> steps, String step) {
        List<String> behind = new ArrayList<>();
        steps.forEach((place, done) -> {
            try {
                if (done.getNow(null) == null) {
                    behind.add(place.node());
                }
            } catch (CompletionException e) {
                throw new DemoException("node " + place.node() + " cannot " + step + ": " + messageOf(e), e);
            }
        });
        return behind;
    }

    private static String messageOf(Exception e) {
        Throwable cause = e.getCause() == null ? e : e.getCause();
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /**
     * Stops all nodes at once, without a farewell: the demo is over, and nobody is left to be told. More than once does no harm.
     */
    @Override
    public void close() {
        List<Overlay> running = endStarting();
        ExecutorService crashing = Threads.daemons("demo-stop", Math.max(1, running.size()));
        allDone(
                running.stream()
                        .map(overlay -> CompletableFuture.runAsync(overlay::crash, crashing))
                        .toList(),
                STOP_TIME);
        crashing.shutdownNow();
    }

    private List<Overlay> endStarting() {
        synchronized (overlays) {
            closed = true;
            starting.shutdownNow();
            return List.copyOf(overlays);
        }
    }

    /** Waits, but not for ever: all threads of the demo are daemons, so what hangs does not outlive it. */
    private static void allDone(List<? extends CompletableFuture<?>> futures, Duration time) {
        try {
            CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                    .get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
