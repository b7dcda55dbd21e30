package dev.banyan.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Does once what nodes and short commands do. The launcher runs it after each build and has the JVM write down which classes that took
 * ({@code -XX:ArchiveClassesAtExit}): nodes and commands that start with this archive need less time and memory. A few nodes on loopback, in
 * a temporary directory; each step ends within its time.
 */
final class ClassArchiveWarmup {
    private static final long STEP_SECONDS = 30;
    private static final List<String> COMMANDS = List.of("status", "members", "tree", "transfers", "limits", "journal");
    private static final int FILE_BYTES = 3 << 20;

    private ClassArchiveWarmup() {}

    /** Exits with 0 if all went as it should. */
    public static void main(String[] args) throws IOException {
        int code = 1;
        Path home = Files.createTempDirectory("banyan-rehearsal");
        try {
            LogLevel.off.apply();
            run(home);
            repair();
            warmUpProviders(home);
            code = 0;
        } finally {
            try (Stream<Path> all = Files.walk(home)) {
                all.sorted(Comparator.reverseOrder())
                        .forEach(path -> path.toFile().delete());
            }
            Runtime.getRuntime().exit(code);
        }
    }

    /** A provider's failure only leaves its classes out of the archive. */
    private static void warmUpProviders(Path home) {
        for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
            try {
                await(CompletableFuture.runAsync(() -> provider.warmUp(home)));
            } catch (CompletionException e) {
                System.err.println("warm-up of " + provider.getClass().getName() + " failed: " + e.getCause());
            }
        }
    }

    private static void run(Path home) throws IOException {
        try (Overlay founder = Overlay.start(OverlaySettings.load().withName("rehearsal-1"))) {
            Path config = Files.writeString(home.resolve("node.conf"), """
                    banyan {
                      name = rehearsal-2
                      group = rehearsal
                      seed-nodes = ["%s"]
                      state-directory = %s
                      bulk.receive-directory = %s
                    }
                    """.formatted(
                            founder.controlAddress(),
                            Json.line(home.resolve("state").toString()),
                            Json.line(home.resolve("received").toString())));
            StandaloneNode node = StandaloneNode.start(NodeConfig.load(config, List.of()));
            Group group = await(founder.join("rehearsal"));
            await(group.awaitMembers(2, Duration.ofSeconds(STEP_SECONDS)));
            Path file = Files.write(home.resolve("file"), new byte[FILE_BYTES]);
            await(group.send(file).completion());
            await(group.topic("news", TopicCodec.text())
                    .publisher(PublisherOptions.defaults().withAck(Ack.ALL))
                    .publish("hello"));
            for (String command : COMMANDS) {
                command(config, command);
                command(config, command, "--json");
            }
            Path directory = Files.createDirectory(home.resolve("directory"));
            Files.copy(file, directory.resolve("file"));
            await(group.send(directory).completion());
            command(config, "send", file.toString(), "--wait", "none");
            get(config, home.resolve("fetched"));
            node.close();
        }
    }

    /** A topic passes along three nodes, and the middle one dies. The first repair of a node would else wait while its classes are made. */
    private static void repair() {
        OverlaySettings line = OverlaySettings.load().with("banyan.tree.fan-out", 1);
        Overlay root = Overlay.start(line.withName("root").with("banyan.tree.root-preference", 1));
        OverlaySettings joining = line.withSeeds(List.of(root.controlAddress()));
        Overlay relay = Overlay.start(joining.withName("relay"));
        Overlay leaf = Overlay.start(joining.withName("leaf"));
        Group atRoot = await(root.join("line"));
        await(relay.join("line"));
        await(atRoot.awaitMembers(2, Duration.ofSeconds(STEP_SECONDS)));
        Group atLeaf = await(leaf.join("line"));
        await(atLeaf.topic("news", TopicCodec.text())
                .listen(SubscribeOptions.latest(), delivery -> {})
                .ready());
        Publisher<String> publisher = atRoot.topic("news", TopicCodec.text())
                .publisher(PublisherOptions.defaults().withAck(Ack.ALL));
        await(publisher.publish("before"));
        relay.crash();
        await(publisher.publish("after"));
        leaf.crash();
        root.crash();
    }

    private static void get(Path config, Path output) throws IOException {
        HttpServer origin = HttpServer.create(new InetSocketAddress(InetAddress.getAllByName("127.0.0.1")[0], 0), 0);
        origin.createContext("/", ClassArchiveWarmup::serve);
        origin.start();
        try {
            String url = "http://127.0.0.1:" + origin.getAddress().getPort() + "/file";
            command(config, "get", url, "-o", output.toString(), "--timeout", STEP_SECONDS + "s");
        } finally {
            origin.stop(0);
        }
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseHeaders().set("Content-Length", Integer.toString(FILE_BYTES));
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, -1);
            } else {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, FILE_BYTES);
                exchange.getResponseBody().write(new byte[FILE_BYTES]);
            }
        }
    }

    /** Its result does not matter: where it fails, fewer classes are in the archive. */
    private static void command(Path config, String... words) {
        Main.run(
                Console.silent(),
                Stream.concat(Stream.of(words), Stream.of("--node", config.toString()))
                        .toArray(String[]::new));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(STEP_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
