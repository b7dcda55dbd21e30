package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.CommandProcess;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Pushed images with real processes and runtimes, and no registry. n2 pushes, and n3 and n4 have a mirror. */
@Tag("long")
class ImagePushProcessTest {
    private static final String SETTINGS = "link.threads = 1, security.insecure = on, deploy.from = [n2]";

    @TempDir
    Path directory;

    private final List<Integer> mirrors = ProcessFleet.freePorts(2);

    static boolean canRunContainers() throws Exception {
        return new ProcessBuilder(
                                "sh",
                                "-c",
                                "command -v containerd && command -v runc && command -v skopeo && unshare -mnpf --mount-proc true")
                        .start()
                        .waitFor()
                == 0;
    }

    private ProcessFleet fleet() throws IOException {
        ProcessFleet fleet = ProcessFleet.withEdges(directory, 4, SETTINGS);
        for (int index = 0; index < mirrors.size(); index++) {
            Files.writeString(
                    fleet.node("n" + (index + 3)).config,
                    "banyan { labels.role = web, mirror.port = " + mirrors.get(index) + " }",
                    StandardOpenOption.APPEND);
        }
        return fleet;
    }

    private static void startThree(ProcessFleet fleet) throws IOException {
        List<NodeProcess> first = fleet.without(fleet.node("n4"));
        for (NodeProcess node : first) {
            node.start();
        }
        first.forEach(node -> node.awaitTreeOf(3));
    }

    private static TokenCluster.Run at(NodeProcess node, String... words) {
        return TokenCluster.run(Stream.concat(Stream.of(words), Stream.of("--node", node.config.toString()))
                .toArray(String[]::new));
    }

    private String run(ProcessBuilder command) throws Exception {
        Path log = Files.createTempFile(directory, "command", ".log");
        Process process =
                command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            await().until(() -> !process.isAlive());
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }

    private String run(String line) throws Exception {
        return run(new ProcessBuilder(line.split(" ", -1)).directory(directory.toFile()));
    }

    /** An OCI archive by skopeo, with this machine's {@code cat} and a greeting. */
    private Path image() throws Exception {
        TestArchive base = new TestArchive();
        for (String word : ("/bin/cat " + run("ldd /bin/cat")).split("\\s+", -1)) {
            if (word.startsWith("/")) {
                base.file(word.substring(1), Files.readAllBytes(Path.of(word)));
            }
        }
        byte[] application = new TestArchive()
                .file("greeting", TestArchive.json("hello from the shop"))
                .tar();
        Files.write(
                directory.resolve("saved.tar"),
                TestArchive.docker(List.of("shop:saved"), base.tar(), application)
                        .tar());
        run("skopeo --insecure-policy copy --digestfile digest docker-archive:saved.tar oci-archive:shop.tar:shop:1");
        return directory.resolve("shop.tar");
    }

    static Process startContainerd(Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("containerd.toml"), """
                version = 2
                root = "DIR/containerd/root"
                state = "DIR/containerd/state"
                disabled_plugins = [
                  "io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs",
                ]
                grpc.address = "DIR/c.sock"
                [plugins."io.containerd.metadata.v1.bolt"]
                content_sharing_policy = "isolated"
                """.replace("DIR", directory.toString()));
        return new ProcessBuilder("containerd", "--config", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("containerd.log").toFile())
                .start();
    }

    @Test
    @EnabledIf("canRunContainers")
    void aMemberThatJoinsAfterThePusherHasGoneRunsTheImageInContainerd() throws Exception {
        Path image = image();
        Process containerd = startContainerd(directory);
        try (ProcessFleet fleet = fleet()) {
            startThree(fleet);
            NodeProcess pusher = fleet.node("n2");
            assertThat(run(CommandProcess.of(
                                    "image", "push", "-", "--where", "role=web", "--node", pusher.config.toString())
                            .redirectInput(image.toFile())))
                    .contains("1 ready: n3");
            at(pusher, "image", "push", directory.resolve("saved.tar").toString(), "--where", "role=web")
                    .succeeds();
            pusher.kill();

            NodeProcess late = fleet.node("n4").start();
            for (String tag : List.of("shop:saved", "shop:1")) {
                await().untilAsserted(() ->
                        assertThat(at(late, "image", "status", tag).out()).contains("2 ready: n3, n4"));
            }
            List<String> references = List.of(":1", ":saved", "@" + Files.readString(directory.resolve("digest")));
            for (String reference : references) {
                String ctr = "ctr --address " + directory.resolve("c.sock") + " --namespace pull-"
                        + references.indexOf(reference);
                String name = "localhost:" + mirrors.get(1) + "/shop" + reference;
                run(ctr + " images pull --snapshotter native " + name);
                assertThat(run(ctr + " run --rm --snapshotter native --cgroup= --fifo-dir " + directory
                                + " --runc-root " + directory.resolve("runc") + " " + name
                                + " shop /bin/cat /greeting"))
                        .contains("hello from the shop");
            }
        } finally {
            containerd.destroyForcibly().waitFor();
        }
    }

    private String smallImage() throws IOException {
        return Files.write(
                        directory.resolve("shop.tar"),
                        TestArchive.oci(List.of("shop:1"), new byte[500_000]).tar())
                .toString();
    }

    @Test
    @Tag("extended")
    void aFailedMemberIsStillNamedAfterItsRemovalAndARestartOfTheReportingNode() throws Exception {
        try (ProcessFleet fleet = fleet()) {
            startThree(fleet);
            fleet.node("n4").start().awaitTreeOf(4);
            NodeProcess pusher = fleet.node("n2");
            String[] push = {"image", "push", smallImage(), "--where", "role=web"};
            at(pusher, push).succeeds();
            await().untilAsserted(() ->
                    assertThat(at(pusher, "image", "status", "shop:1").out()).contains("2 ready: n3, n4"));

            fleet.node("n4").kill();

            String note = "unreachable and not counted: n4";
            await().untilAsserted(() ->
                    assertThat(at(pusher, "image", "status", "shop:1").out()).contains("1 offline: n4"));
            assertThat(at(pusher, push).succeeds().out()).contains("1 offline: n4");
            assertThat(at(pusher, "tree").out()).containsPattern("unreachable since .*: n4");
            // Until its removal from the group, a plan lists the member as an offline target.
            String file = Files.writeString(directory.resolve("app.txt"), "1").toString();
            await().untilAsserted(() ->
                    assertThat(at(pusher, "deploy", file, "--dry-run").err()).contains(note));

            pusher.signal("TERM");
            pusher.exitCode();
            pusher.start().awaitTreeOf(3);

            assertThat(at(pusher, push).succeeds().out()).contains("1 offline: n4");
            for (String[] command : List.of(
                    new String[] {"send", file, "--name", "copy.txt", "--allow-unreachable"},
                    new String[] {"deploy", file, "--dry-run"},
                    new String[] {"deploy", file},
                    new String[] {"deployment", "status", "app.txt", "--verify"})) {
                assertThat(at(pusher, command).succeeds().err())
                        .as(String.join(" ", command))
                        .containsOnlyOnce(note);
            }
            assertThat(at(pusher, "send", file, "--name", "copy.txt", "--to", "n3")
                            .succeeds()
                            .err())
                    .doesNotContain(note);

            fleet.node("n4").start().awaitTreeOf(4);
            await().untilAsserted(() ->
                    assertThat(fleet.node("n4").received("app.txt")).hasContent("1"));
            assertThat(at(pusher, "deployment", "status", "app.txt").succeeds().err())
                    .doesNotContain(note);
        }
    }
}
