package dev.banyan.dist.console;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.Main;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A standalone deployer and embedded members in this JVM. Each member's hook and health check run the scripts {@code hook} and {@code check} of the version. */
final class DeployFleet implements AutoCloseable {
    /** The result of a command. */
    record Run(int exitCode, String out, String err) {
        JsonNode json() {
            try {
                return new ObjectMapper().readTree(out);
            } catch (IOException e) {
                throw new AssertionError(out + err, e);
            }
        }
    }

    private final Path directory;
    private final Path config;
    private final StandaloneNode deployer;
    private final List<OverlayNode> members = new CopyOnWriteArrayList<>();

    DeployFleet(Path directory, int count) throws IOException {
        this.directory = directory;
        this.config = Files.writeString(
                directory.resolve("node.conf"),
                "banyan { name = build, light = on, tree.root-preference = 1, state-directory = \"%s\" }"
                        .formatted(directory.resolve("state")));
        this.deployer = StandaloneNode.start(NodeConfig.load(config, List.of()));
        String seed = run("status", "--json").json().path("dataAddress").asText();
        for (int number = 1; number <= count; number++) {
            OverlayNode member = (OverlayNode) Overlay.start(settings(number, seed));
            members.add(member);
            member.join("main");
        }
        await().until(() -> run("members", "--json").json().findValuesAsText("role").stream()
                        .filter("edge"::equals)
                        .count()
                == count);
    }

    private OverlaySettings settings(int number, String seed) {
        String script = "MEMBER=" + number + "; [ ! -e \"$BANYAN_PATH/$0\" ] || . \"$BANYAN_PATH/$0\"";
        return OverlaySettings.load()
                .withName("web-" + number)
                .with("banyan.light", true)
                .with("banyan.link.threads", 1)
                .with("banyan.role", "edge")
                .with("banyan.edge-seeds", List.of(seed))
                .with("banyan.security.insecure", true)
                .with("banyan.deploy.from", List.of("build"))
                .with(
                        "banyan.state-directory",
                        directory.resolve("state-" + number).toString())
                .with("banyan.bulk.receive-directory", received(number).toString())
                .with("banyan.receive.hook", List.of("/bin/sh", "-c", script, "hook"))
                .with("banyan.receive.health-check", List.of("/bin/sh", "-c", script, "check"));
    }

    Path received(int number) {
        return directory.resolve("received-" + number);
    }

    Run run(String... arguments) {
        RecordedConsole console = RecordedConsole.piped();
        int exitCode = Main.run(
                console.console(),
                Stream.concat(Stream.of(arguments), Stream.of("--node", config.toString()))
                        .toArray(String[]::new));
        return new Run(exitCode, console.out(), console.err());
    }

    /** Deploys a directory as {@code shop}; the options are separated by spaces. */
    Run deploy(Path build, String options) {
        return run(Stream.concat(
                        Stream.of("deploy", build.toString(), "--name", "shop", "--timeout", "5m"),
                        Stream.of(options.split(" ")))
                .toArray(String[]::new));
    }

    @Override
    public void close() {
        members.parallelStream().forEach(OverlayNode::crash);
        deployer.close();
    }
}
