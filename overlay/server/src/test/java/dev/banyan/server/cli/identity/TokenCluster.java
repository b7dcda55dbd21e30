package dev.banyan.server.cli.identity;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.node.Nodes;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A cluster in this JVM that is set up with the real commands. Each node has a directory of its name. */
public final class TokenCluster implements AutoCloseable {
    /** What a command has printed. */
    public record Run(int exitCode, String out, String err) {
        public Run succeeds() {
            assertThat(exitCode).as(out + err).isZero();
            return this;
        }

        public void fails(String reason) {
            assertThat(err).as(out).contains(reason).doesNotContainPattern("banyan1\\.\\w");
            assertThat(exitCode).isNotZero();
        }
    }

    /** As in {@link Nodes#settings}, so that a busy machine changes no tree. */
    private static final List<String> PATIENT = List.of(
            "banyan.light=on",
            "banyan.link.threads=1",
            "banyan.link.handshake-timeout=1m",
            "banyan.link.liveness.suspect-after=1m",
            "banyan.link.liveness.dead-after=2m",
            "banyan.live.slow-grace=1m",
            "banyan.tree.attach.improve-minimum=1m");

    private final Path root;
    private final Map<String, AutoCloseable> running = new ConcurrentHashMap<>();

    public TokenCluster(Path root) {
        this.root = root;
    }

    public static Run run(String... arguments) {
        RecordedConsole console = RecordedConsole.piped();
        return new Run(Main.run(console.console(), arguments), console.out(), console.err());
    }

    private static Run run(List<String> first, String... more) {
        return run(Stream.concat(first.stream(), Stream.of(more)).toArray(String[]::new));
    }

    public Path directory(String name) {
        return root.resolve(name);
    }

    Path config(String name) {
        return directory(name).resolve("node.conf");
    }

    public IdentityDirectory identity(String name) {
        return IdentityDirectory.in(directory(name).resolve("state"));
    }

    /** Runs a command at a node. */
    public Run at(String name, String... arguments) {
        return run(List.of(arguments), "--node", config(name).toString());
    }

    /** Initialises and starts the issuer, whose name is {@code issuer}. */
    public TokenCluster init(String... options) throws IOException {
        run(placed(List.of("init"), "issuer", "issuer"), options).succeeds();
        start("issuer", "banyan.tree.root-preference=50");
        return this;
    }

    public String token(String... options) {
        return run(List.of("token", "create", "-q", "--node", config("issuer").toString()), options)
                .succeeds()
                .out()
                .strip();
    }

    public Run join(String token, String name) throws IOException {
        return join(token, name, name);
    }

    public Run join(String token, String name, String directory) throws IOException {
        return run(placed(List.of("join", token), name, directory));
    }

    /** Joins without a name or an address, unless the options have them. */
    Run joinIn(String directory, String token, String... options) throws IOException {
        assignPorts(directory);
        return run(List.of("join", token, "--directory", directory(directory).toString()), options);
    }

    /** The ports come from the file, so that parallel tests never get the same one. */
    private void assignPorts(String directory) throws IOException {
        if (Files.notExists(config(directory))) {
            Files.createDirectories(directory(directory));
            Files.writeString(
                    config(directory),
                    "banyan { link.port = " + FreePorts.next() + ", control.port = " + FreePorts.next() + " }");
        }
    }

    private List<String> placed(List<String> command, String name, String directory) throws IOException {
        assignPorts(directory);
        return Stream.concat(
                        command.stream(),
                        Stream.of(
                                "--name",
                                name,
                                "--address",
                                "127.0.0.1",
                                "--directory",
                                directory(directory).toString()))
                .toList();
    }

    OverlaySettings settings(String name, String... overrides) {
        return NodeConfig.load(
                config(name),
                Stream.concat(PATIENT.stream(), Stream.of(overrides)).toList());
    }

    /** Starts a standalone node. */
    public void start(String name, String... overrides) {
        running.put(name, StandaloneNode.start(settings(name, overrides)));
    }

    /** The group of a standalone node. */
    public Group group(String name) {
        return ((StandaloneNode) running.get(name)).group();
    }

    /** Starts an embedded node. */
    public OverlayNode embed(String name, String... overrides) {
        OverlayNode node = (OverlayNode) Overlay.start(settings(name, overrides));
        running.put(name, node::crash);
        return node;
    }

    /** Starts an embedded node, and waits for its place in a group. */
    public Group member(String name, String group, String... overrides) {
        return embed(name, overrides)
                .join(group)
                .toCompletableFuture()
                .orTimeout(SOON.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Stops a standalone node as a signal does. */
    public void terminate(String name) {
        ((StandaloneNode) running.get(name)).announceStop();
        stop(name);
    }

    public void stop(String name) {
        try {
            running.remove(name).close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).parallelStream().forEach(this::stop);
    }
}
