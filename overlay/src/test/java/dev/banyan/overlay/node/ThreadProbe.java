package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;

import com.sun.net.httpserver.HttpServer;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The application of {@link ThreadsAfterCloseTest}. After each way of stopping the last node, it prints the threads that remain. */
final class ThreadProbe {
    /** These threads belong to the JDK, which shares them with the application. */
    private static final String JDK =
            "CompletableFutureDelayScheduler|ForkJoinPool.commonPool.*|process reaper.*|Thread-\\d+";

    private final Path directory;
    private final HttpServer origin;
    private final Set<Thread> before = Thread.getAllStackTraces().keySet();

    private ThreadProbe(Path directory, HttpServer origin) {
        this.directory = directory;
        this.origin = origin;
    }

    /** Takes a directory for the nodes. */
    public static void main(String[] arguments) throws Exception {
        HttpServer origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        origin.start();
        try {
            ThreadProbe probe = new ThreadProbe(Path.of(arguments[0]), origin);
            probe.useFeatures("own", false);
            probe.useFeatures("shared", true);
            probe.failToStart();
            probe.closeFromCallbacks();
            probe.startWhileClosing();
            probe.crash();
        } finally {
            origin.stop(0);
        }
    }

    private void useFeatures(String name, boolean light) throws Exception {
        try (Overlay first = Overlay.start(settings(name + "1", light));
                Overlay second = Overlay.start(settings(name + "2", light)
                        .withSeeds(List.of(first.controlAddress()))
                        .with("banyan.topic.durable", List.of("orders")))) {
            Group a = first.join("main", SOON);
            Group b = second.join("main", SOON);
            a.waitForMembers(2, SOON);
            b.waitForMembers(2, SOON);
            echo(b);
            try (var orders = a.topic("orders", TopicCodec.text())
                    .blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(1))) {
                orders.publishAndWait("17");
            }
            for (String version : List.of("1", "2")) {
                Path file = Files.writeString(directory.resolve("file"), "x".repeat(2_000_000) + version);
                Nodes.assertVerified(a.send(file), second.name());
            }
            Await.result(
                    a.fetch(
                            URI.create("http://127.0.0.1:" + origin.getAddress().getPort() + "/"),
                            FetchOptions.defaults()),
                    SOON);
        }
        report(name + " threads");
    }

    private void failToStart() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            OverlaySettings settings = settings("refused", false);
            int port = taken.getLocalPort();
            for (OverlaySettings bad : List.of(settings.withLinkPort(port), settings.withControlPort(port))) {
                try {
                    Overlay.start(bad).close();
                } catch (OverlayException expected) {
                    report("failed start");
                }
            }
        }
    }

    /** Each of the two callers has to end by itself, so neither may wait for the other. */
    private void closeFromCallbacks() {
        Overlay node = Overlay.start(settings("callback", false));
        CompletableFuture<Thread> first = new CompletableFuture<>();
        CompletableFuture<Thread> second = new CompletableFuture<>();
        node.ended().thenRun(() -> close(node, second));
        Group group = node.join("main", SOON);
        group.state("stop", TopicCodec.text()).onChange(change -> close(node, first));
        var _ = group.state("stop", TopicCodec.text()).put("now");
        try {
            Await.result(first, SOON).join();
            Await.result(second, SOON).join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        report("closed from callbacks");
    }

    private static void close(Overlay node, CompletableFuture<Thread> caller) {
        node.close();
        caller.complete(Thread.currentThread());
    }

    /** The callback keeps the first node's {@code close} waiting while the second node starts. */
    private void startWhileClosing() {
        Overlay first = Overlay.start(settings("first", true));
        echo(first.join("main", SOON));
        var started = first.ended().thenApply(done -> Overlay.start(settings("second", true)));
        first.close();
        try (Overlay second = Await.result(started, SOON)) {
            echo(second.join("main", SOON));
        }
        report("started while closing");
    }

    private void crash() {
        Overlay node = Overlay.start(settings("crash", false));
        echo(node.join("main", SOON));
        node.crash();
        report("crashed");
    }

    private static void echo(Group group) {
        CompletableFuture<String> heard = new CompletableFuture<>();
        var topic = group.topic("echo", TopicCodec.text());
        topic.onMessage(message -> heard.complete(message.value())).waitUntilReady(SOON);
        try (var publisher = topic.blockingPublisher()) {
            publisher.publish("hello");
            Await.result(heard, SOON);
        }
    }

    private OverlaySettings settings(String name, boolean light) {
        return Nodes.settings(name)
                .with("banyan.light", light)
                .with("banyan.membership.settle", "1s")
                .with("banyan.bulk.patch", "always")
                .with("banyan.origin.proxy", "none")
                .withStateDirectory(directory.resolve(name))
                .withReceiveDirectory(directory.resolve(name + "-received"));
    }

    private void report(String situation) {
        System.out.println("after " + situation + ": "
                + Thread.getAllStackTraces().keySet().stream()
                        .filter(thread -> !before.contains(thread))
                        .map(Thread::getName)
                        .filter(name -> !name.matches(JDK))
                        .sorted()
                        .toList());
    }
}
