package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.Group;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A cluster with certificates in this JVM. The issuer and {@code ci} are deployers, and the members have the label {@code role=web}. Their hook and
 * health check log their runs and then execute the scripts {@code hook} and {@code check} of the version, if it has them.
 */
final class DeployCluster implements AutoCloseable {
    static final String ISSUER = "issuer";

    final TokenCluster nodes;
    private final Path root;
    private final String token;

    DeployCluster(Path root, String... initOptions) throws IOException {
        this.root = root;
        this.nodes = new TokenCluster(root)
                .init(Stream.concat(Stream.of("--deploy-from", "issuer,ci"), Stream.of(initOptions))
                        .toArray(String[]::new));
        this.token = nodes.token();
        Files.writeString(root.resolve("hook.sh"), """
                [ -d "$BANYAN_PATH" ] || exit 0
                cat "$BANYAN_PATH/version" >>"%s/$1.$BANYAN_NAME.log"
                [ ! -e "$BANYAN_PATH/hook" ] || . "$BANYAN_PATH/hook"
                """.formatted(root));
    }

    /** Enrols and starts the second deployer, which is no target. */
    void addDeployer() throws IOException {
        nodes.join(nodes.token("--name", "ci"), "ci").succeeds();
        nodes.start("ci");
    }

    Group add(String member, String... overrides) throws IOException {
        nodes.join(token, member).succeeds();
        return start(member, overrides);
    }

    Group start(String member, String... overrides) {
        Stream<String> usual = Stream.of(
                "banyan.labels.role=web",
                "banyan.bulk.keep=1s",
                "banyan.receive.hook-from=[issuer]",
                "banyan.receive.hook=[\"/bin/sh\", \"%s\", \"%s\"]".formatted(root.resolve("hook.sh"), member),
                "banyan.receive.health-check=[\"/bin/sh\", \"-c\", \"[ ! -e \\\"$BANYAN_PATH/check\\\" ] || . $BANYAN_PATH/check\"]");
        return nodes.member(
                member, "main", Stream.concat(usual, Stream.of(overrides)).toArray(String[]::new));
    }

    void awaitMembers(String at, int count) {
        await().untilAsserted(() -> assertThat(
                        json(nodes.at(at, "member", "list", "--json").succeeds()))
                .filteredOn(member -> member.path("labelsKnown").asBoolean())
                .hasSize(count));
    }

    /** A directory with the file {@code version}, and further files given as pairs of path and content. */
    Path build(String name, String version, String... files) throws IOException {
        Path build = Files.createDirectories(
                root.resolve("builds").resolve(name + "-" + version).resolve(name));
        Files.writeString(build.resolve("version"), version + "\n");
        for (int index = 0; index < files.length; index += 2) {
            Files.createDirectories(build.resolve(files[index]).getParent());
            Files.writeString(build.resolve(files[index]), files[index + 1]);
        }
        return build;
    }

    Run deploy(Path build, String... options) {
        return deployAt(ISSUER, build, options);
    }

    Run deployAt(String node, Path build, String... options) {
        List<String> words = new ArrayList<>(List.of("deploy", build.toString()));
        words.addAll(List.of(options));
        Map.of("--where", "role=web", "--min-healthy", "0s", "--timeout", "3m").forEach((option, value) -> {
            if (!words.contains(option)) {
                words.addAll(List.of(option, value));
            }
        });
        return nodes.at(node, words.toArray(String[]::new));
    }

    Run run(String... arguments) {
        return nodes.at(ISSUER, arguments);
    }

    JsonNode status(String name) {
        return json(run("deployment", "status", name, "--json"));
    }

    static JsonNode json(Run run) {
        try {
            return new ObjectMapper().readTree(run.out());
        } catch (IOException e) {
            throw new AssertionError(run.toString(), e);
        }
    }

    Path received(String member, String path) {
        return nodes.directory(member).resolve("received").resolve(path);
    }

    /** The versions for which the member's hook has started, in order. */
    List<String> hookRuns(String member, String name) {
        Path log = root.resolve(member + "." + name + ".log");
        try {
            return Files.exists(log) ? Files.readAllLines(log) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        nodes.close();
    }
}
