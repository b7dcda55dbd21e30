package dev.banyan.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Exercises nodes and short commands, so that the JVM records the classes that they load. The launcher runs this class after
 * each build to create a class data sharing (CDS) archive, with which nodes and commands start faster and use less
 * memory. The warm-up runs a few nodes on loopback in a temporary directory, and each step has a timeout.
 */
final class ClassArchiveWarmup {
    private static final long TIMEOUT_SECONDS = 30;
    private static final String LOOPBACK = "127.0.0.1";
    private static final List<String> COMMANDS = List.of(
            "status",
            "member list",
            "tree",
            "transfer list",
            "limits",
            "journal",
            "deployment list",
            "publish news hello",
            "doctor");
    private static final int FILE_BYTES = 3 << 20;

    /** Large enough to be striped over several trees, and to be written with direct I/O. */
    private static final int LARGE_FILE_BYTES = 20 << 20;

    private ClassArchiveWarmup() {}

    public static void main(String[] args) throws IOException {
        int exitCode = 1;
        Path home = Scratch.createDirectory(Scratch.directory(), "banyan-warmup");
        try {
            DnsCache.shortenTtl();
            warmUpNodes(home);
            LogLevel.off.apply();
            warmUpTreeRepair();
            warmUpProviders(home);
            exitCode = 0;
        } catch (IOException | RuntimeException e) {
            System.err.println("warm-up failed: " + e);
        } finally {
            RecursiveDelete.deleteOrWarn(home);
            Runtime.getRuntime().exit(exitCode);
        }
    }

    /** Calls each {@link CommandProvider#warmUp}. A provider's failure only leaves its classes out of the archive. */
    private static void warmUpProviders(Path home) {
        for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
            try {
                await(CompletableFuture.runAsync(() -> provider.warmUp(home)));
            } catch (CompletionException e) {
                System.err.println("warm-up of " + provider.getClass().getName() + " failed: " + e.getCause());
            }
        }
    }

    /** Uses the recommended set-up: a core node that issues certificates, and an edge node that joins with a token. */
    private static void warmUpNodes(Path home) throws IOException {
        Path coreHome = home.resolve("core");
        Path edgeHome = home.resolve("edge");
        Path coreConfig = coreHome.resolve("node.conf");
        Path edgeConfig = edgeHome.resolve("node.conf");
        setUpNode(coreHome, "init");
        try (StandaloneNode issuer = start(coreConfig)) {
            setUpNode(edgeHome, "join", createToken(coreConfig));
            CompletableFuture<Integer> edgeExitCode = CompletableFuture.supplyAsync(
                    () -> Main.run(Console.silent(), "node", "--config", edgeConfig.toString()),
                    task -> new Thread(task, "edge").start());
            await(issuer.group().awaitMembers(2, Duration.ofSeconds(TIMEOUT_SECONDS)));
            issuer.healthProblem();
            Path directory = Files.createDirectory(home.resolve("directory"));
            byte[] content = new byte[FILE_BYTES];
            new SplittableRandom(0).nextBytes(content);
            Path file = Files.write(directory.resolve("file"), content);
            await(issuer.group().send(file).completion());
            byte[] large = new byte[LARGE_FILE_BYTES];
            new SplittableRandom(1).nextBytes(large);
            await(issuer.group().send(Files.write(home.resolve("large"), large)).completion());
            await(issuer.group().topic("news", TopicCodec.text()).publisher().publish("hello"));
            for (String command : COMMANDS) {
                runCommand(coreConfig, command.split(" "));
                runCommand(edgeConfig, (command + " --json").split(" "));
            }
            await(issuer.group().send(directory).completion());
            runCommand(coreConfig, "send", file.toString(), "--timeout", TIMEOUT_SECONDS + "s");
            warmUpDownload(edgeConfig, home.resolve("fetched"));
            Main.run(Console.silent(), "help");
            runCommand(edgeConfig, "leave");
            await(edgeExitCode);
        }
    }

    /** Runs 'init' or 'join' for a node on free ports of the loopback address. */
    private static void setUpNode(Path home, String... arguments) throws IOException {
        InetAddress loopback = InetAddress.getAllByName(LOOPBACK)[0];
        try (ServerSocket link = new ServerSocket(0, 1, loopback);
                ServerSocket control = new ServerSocket(0, 1, loopback)) {
            Files.writeString(
                    Files.createDirectory(home).resolve("node.conf"),
                    "banyan { name = " + home.getFileName() + ", link.port = " + link.getLocalPort()
                            + ", control.port = " + control.getLocalPort() + " }\n");
            Main.run(Console.silent(), append(arguments, "--directory", home.toString(), "--address", LOOPBACK));
        }
    }

    private static StandaloneNode start(Path config) {
        // Besides patches, patch=always forces compression, which the node would skip on a link as fast as loopback.
        return StandaloneNode.start(NodeConfig.load(config, List.of("banyan.bulk.patch=always")));
    }

    private static String createToken(Path issuerConfig) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Console console = new Console(
                out, OutputStream.nullOutputStream(), Console.TerminalFeatures.of(new Properties(), Map.of()));
        Main.run(console, "token", "create", "--quiet", "--node", issuerConfig.toString());
        return out.toString(StandardCharsets.UTF_8).strip();
    }

    private static String[] append(String[] arguments, String... more) {
        return Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new);
    }

    /** Kills the relay of a three-node chain. Archiving the repair's classes speeds up a real node's first repair. */
    private static void warmUpTreeRepair() {
        OverlaySettings chainSettings = OverlaySettings.load().with("banyan.tree.fan-out", 1);
        Overlay root = Overlay.start(chainSettings.withName("root").with("banyan.tree.root-preference", 1));
        OverlaySettings joining = chainSettings.withSeeds(List.of(root.controlAddress()));
        Overlay relay = Overlay.start(joining.withName("relay"));
        Overlay leaf = Overlay.start(joining.withName("leaf"));
        Group atRoot = await(root.join("line"));
        await(relay.join("line"));
        await(atRoot.awaitMembers(2, Duration.ofSeconds(TIMEOUT_SECONDS)));
        Group atLeaf = await(leaf.join("line"));
        await(atLeaf.topic("news", TopicCodec.text())
                .listen(SubscribeOptions.latest(), _ -> {})
                .ready());
        Publisher<String> publisher = atRoot.topic("news", TopicCodec.text())
                .publisher(PublisherOptions.defaults(), AckRequirement.members(1));
        await(publisher.publish("before"));
        relay.crash();
        await(publisher.publish("after"));
        leaf.crash();
        root.crash();
    }

    private static void warmUpDownload(Path config, Path output) throws IOException {
        HttpServer origin = HttpServer.create(new InetSocketAddress(InetAddress.getAllByName(LOOPBACK)[0], 0), 0);
        origin.createContext("/", ClassArchiveWarmup::serve);
        origin.start();
        try {
            String url = "http://127.0.0.1:" + origin.getAddress().getPort() + "/file";
            runCommand(config, "get", url, "-o", output.toString(), "--timeout", TIMEOUT_SECONDS + "s");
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

    /** Ignores the exit code: a failure only leaves classes out of the archive. */
    private static void runCommand(Path config, String... arguments) {
        Main.run(Console.silent(), append(arguments, "--node", config.toString()));
    }

    private static <T> T await(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }
}
