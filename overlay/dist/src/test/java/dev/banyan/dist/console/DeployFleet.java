package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.dist.processes.NodeProcess;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A standalone deployer and embedded members in this JVM. Each member's hook and health check run the scripts {@code hook} and {@code check} of the version.
 * The first member has the label {@code stage=test}, the others {@code stage=live}.
 */
final class DeployFleet implements AutoCloseable {
    /** The result of a command. */
    record Run(int exitCode, String out, String err) {
        void assertSucceeded() {
            assertThat(exitCode).as(out + err).isZero();
        }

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
    private final List<String> hooks;
    private final String seed;
    private final StandaloneNode deployer;
    private final List<OverlayNode> members = new CopyOnWriteArrayList<>();

    private @Nullable NodeProcess process;

    /** @param hooks the lifecycle hooks to configure; each runs the script of its name */
    DeployFleet(Path directory, int count, String... hooks) throws IOException {
        this.hooks = List.of(hooks);
        this.directory = directory;
        this.config = Files.writeString(directory.resolve("node.conf"), """
                banyan { name = build, light = on, tree.root-preference = 1, state-directory = "%s" }
                banyan { security.insecure = on, deploy.from = [build, ci] }
                """.formatted(directory.resolve("state")));
        this.deployer = StandaloneNode.start(NodeConfig.load(config, List.of()));
        this.seed = run("status", "--json").json().path("dataAddress").asText();
        for (int number = 1; number <= count; number++) {
            OverlayNode member = (OverlayNode) Overlay.start(settings(number));
            members.add(member);
            member.join("main");
        }
        await().until(() -> run("member", "list", "--json").json().findValuesAsText("role").stream()
                        .filter("edge"::equals)
                        .count()
                == count);
    }

    private OverlaySettings settings(int number) {
        String script = "MEMBER=" + number + "; [ ! -e \"$BANYAN_PATH/$0\" ] || . \"$BANYAN_PATH/$0\"";
        OverlaySettings settings = OverlaySettings.load()
                .withName("web-" + number)
                .with("banyan.light", true)
                .with("banyan.link.threads", 1)
                .with("banyan.role", "edge")
                .with("banyan.edge-seeds", List.of(seed))
                .with("banyan.security.insecure", true)
                .with("banyan.deploy.from", List.of("build", "ci"))
                .with("banyan.labels.stage", number == 1 ? "test" : "live")
                .with("banyan.receive.health-interval", "2s")
                .with(
                        "banyan.state-directory",
                        directory.resolve("state-" + number).toString())
                .with("banyan.bulk.receive-directory", received(number).toString())
                .with("banyan.receive.hook", List.of("/bin/sh", "-c", script, "hook"))
                .with("banyan.receive.health-check", List.of("/bin/sh", "-c", script, "check"));
        for (String hook : hooks) {
            settings = settings.with("banyan.receive." + hook, List.of("/bin/sh", "-c", script, hook));
        }
        return settings;
    }

    /** Starts a second deployer, {@code ci}, as a process that can be killed. */
    NodeProcess startDeployerProcess() throws IOException {
        process = new NodeProcess("ci", directory.resolve("ci"), """
                banyan { name = ci, role = edge, edge-seeds = ["%s"], state-directory = "%s" }
                banyan { security.insecure = on, deploy.from = [build, ci] }
                """.formatted(seed, directory.resolve("ci/state")));
        process.start().awaitTreeOf(members.size() + 2);
        return process;
    }

    /** The content of the file {@code version} of {@code shop} on each member. */
    List<String> versions() throws IOException {
        List<String> versions = new ArrayList<>();
        for (int number = 1; number <= members.size(); number++) {
            versions.add(Files.readString(received(number).resolve("shop/version")));
        }
        return versions;
    }

    Path received(int number) {
        return directory.resolve("received-" + number);
    }

    Run run(String... arguments) {
        return runOn(config, arguments);
    }

    static Run runOn(Path config, String... arguments) {
        RecordedConsole console = RecordedConsole.piped();
        int exitCode = Main.run(
                console.console(),
                Stream.concat(Stream.of(arguments), Stream.of("--node", config.toString()))
                        .toArray(String[]::new));
        return new Run(exitCode, console.out(), console.err());
    }

    /** Deploys a directory as {@code shop}; the options are separated by spaces. */
    Run deploy(Path build, String options) {
        return deployFrom(config, build, options);
    }

    /** The same on the node with this configuration file. */
    static Run deployFrom(Path config, Path build, String options) {
        return runOn(
                config,
                Stream.concat(
                                Stream.of("deploy", build.toString(), "--name", "shop", "--timeout", "5m"),
                                Stream.of(options.split(" ")))
                        .toArray(String[]::new));
    }

    @Override
    public void close() {
        if (process != null) {
            process.end();
        }
        members.parallelStream().forEach(OverlayNode::crash);
        deployer.close();
    }
}
