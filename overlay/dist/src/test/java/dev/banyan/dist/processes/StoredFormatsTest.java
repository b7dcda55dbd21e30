package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.overlay.fetch.origin.WebServer;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.overlay.patch.Builds;
import dev.banyan.overlay.records.Endorsements;
import dev.banyan.overlay.records.RecordFiles;
import dev.banyan.overlay.security.PemFile;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.cli.identity.TokenCluster;
import dev.banyan.server.image.TestArchive;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A release writes the stored formats of the compatibility reference, and this build reads them. Each method that returns an {@link Executable}
 * stores data with the release, and returns the check for after the upgrade.
 *
 * <p>The upgrades in {@code SystemdInstallationTest} and {@code KubernetesTest} cover the preset checksums and the Secrets. Copied paths are read only
 * after ten minutes, so {@code LateWritesTest} has a sample of that file.
 */
@Tag("long")
@Timeout(900)
@EnabledIfSystemProperty(
        named = "banyan.former",
        matches = ".+",
        disabledReason = "needs the builds of .ci/former-build")
class StoredFormatsTest {
    private static final int BYTES = 4 << 20;

    /** A transfer takes nine minutes at this rate. */
    private static final String SLOW = "64kbit";

    @TempDir
    Path directory;

    private final List<Integer> ports = ProcessFleet.freePorts(7);
    private final int imagePort = ports.get(6);
    private final int registryPort = ports.get(4);
    private final int httpPort = ports.get(5);
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<Process> commands = new ArrayList<>();
    private final WebServer origin;
    private Release release;
    private NodeProcess issuer;
    private NodeProcess edge;

    StoredFormatsTest() throws IOException {
        origin = new WebServer();
    }

    @AfterEach
    void stop() {
        commands.forEach(Process::destroyForcibly);
        nodes.forEach(NodeProcess::end);
        origin.close();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "V0_1_0.*")
    void thisBuildReadsWhatAReleaseHasStored(Release writer) throws Exception {
        release = writer;
        String token = startCluster();
        List<Executable> local = List.of(
                deployment(),
                pushedImage(),
                durableTopic(),
                cache(),
                mirrorResponses(),
                mirrorMarkers(),
                records(),
                issuerAndBackup(token));
        List<Executable> shared = List.of(partialDownload(), directoryVersions(), sentVersion());
        List<Executable> interrupted = List.of(pendingHook(), partialCopy(), partialPipedCopy());

        awaitStored(issuer, "incarnation.copy", "contacts", "edges", "sent", "signed");
        awaitStored(edge, "identity", "hooks", "received/clock", "signed");
        RollingUpgradeTest.restart(edge, CommandProcess.THIS_BUILD);
        edge.awaitTreeOf(2);
        assertAll(interrupted);
        assertNoWarningAboutFiles(edge);

        // The issuer restarts alone, so that no peer can replace what it fails to read.
        Executable failedMember = failedMember();
        issuer.kill();
        issuer.install(CommandProcess.THIS_BUILD).start().awaitTreeOf(1);
        assertAll(failedMember, () -> assertAll(local));

        edge.start().awaitTreeOf(2);
        await().until(() -> issuer.get("/v1/members").findValuesAsText("name").contains("edge"));
        assertAll(shared);
        nodes.forEach(this::assertNoWarningAboutFiles);
    }

    /** These two files need a second core node. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "V0_1_0.*")
    @Tag("extended")
    void thisBuildReadsTheAddressesOfOtherCoreNodes(Release writer) throws Exception {
        release = writer;
        issuer = setUp("issuer", "init");
        issuer.start().awaitTreeOf(1);
        setUp("core", "join " + issuer.run("token create --core --quiet"))
                .start()
                .awaitTreeOf(2);
        awaitStored(issuer, "members", "cores");
        issuer.kill();

        try (StateDirectory state = StateDirectory.take(state(issuer), issuer.name)) {
            assertThat(state.cores()).containsExactly("127.0.0.1:" + ports.get(2));
            assertThat(state.members()).anyMatch(address -> address.endsWith(":" + ports.get(3)));
        }
    }

    /** Returns a join token. */
    private String startCluster() throws Exception {
        TokenCluster.run(NodeProcess.words("ca init --directory", directory.resolve("next-ca")))
                .succeeds();
        issuer = setUp("issuer", "init");
        Files.write(
                state(issuer).resolve("identity/trusted.pem"),
                Files.readAllBytes(directory.resolve("next-ca/ca.pem")),
                StandardOpenOption.APPEND);
        issuer.configure("""
                topic.durable = [orders]
                mirror { port = %d, ports."%d" = "%4$s", http."%d" = "%4$s", registries = ["registry.test=%4$s"] }
                """.formatted(imagePort, registryPort, httpPort, origin.uri("")));
        issuer.start().awaitTreeOf(1);
        String token = runReleased("token create --quiet --node", issuer.config);
        edge = setUp("edge", "join " + token);
        Path hook = Files.writeString(directory.resolve("hook.sh"), """
                echo ran >>"$BANYAN_PATH.log"
                while [ -e "$BANYAN_PATH.wait" ]; do sleep 0.2; done
                """);
        edge.configure("receive { hook = [/bin/sh, \"%s\"], hook-from = [issuer, edge] }".formatted(hook));
        edge.configure("origin { limit = 8 MiB, segment-size = 1 MiB }");
        edge.start();
        nodes.forEach(node -> node.awaitTreeOf(2));
        return token;
    }

    private NodeProcess setUp(String name, String command) throws Exception {
        int port = ports.get(2 * nodes.size());
        int controlPort = ports.get(2 * nodes.size() + 1);
        Path home = directory.resolve(name);
        NodeProcess node = new NodeProcess(name, home, "").install(release.classPath());
        nodes.add(node);
        node.configure(
                "link.port = " + port + ", control.port = " + controlPort + ", link.threads = 1, bulk.patch = always");
        runReleased(command + " --name " + name + " --address 127.0.0.1:" + port + " --directory", home);
        return node;
    }

    private Executable deployment() throws IOException {
        issuer.run("deploy", build("shop", "1"));
        Files.writeString(issuer.received("shop/data"), "written by the application");
        issuer.run("deploy --shared data --bake 1s", build("shop", "2"));
        issuer.run("deploy", build("shop", "3"));
        JsonNode history = issuer.get("/v1/deployments/shop/history").required("generations");
        return () -> {
            assertRetained(history, issuer.get("/v1/deployments/shop/history").path("generations"));
            assertThat(edge.received("shop.log")).as("completed hooks").hasContent("ran\nran\nran");
            issuer.run("deployments shop --verify");
            issuer.run("rollback shop");
            assertThat(issuer.received("shop/version")).hasContent("2");
            assertThat(issuer.received("shop/data")).hasContent("written by the application");
        };
    }

    /** The edge node has no copy of version 1, so it downloads it with its stored signature. */
    private Executable directoryVersions() throws IOException {
        issuer.run("send", build("site", "0"));
        edge.run("send", build("site", "1"));
        edge.run("send", build("site", "2"));
        return () -> {
            edge.run("rollback site");
            nodes.forEach(node -> assertThat(node.received("site/version")).hasContent("1"));
        };
    }

    private Executable sentVersion() throws IOException {
        Path file = directory.resolve("app.tar.gz");
        issuer.run("send", Files.write(file, Builds.layer(1, BYTES)));
        return () -> {
            issuer.run("send", Files.write(file, Builds.layer(2, BYTES)));
            ProcessFleet.awaitFile(edge, file);
            edge.awaitTransfer(
                    "a patch",
                    file,
                    transfer -> transfer.at("/savings/patchBytes").asLong() > 0);
        };
    }

    private Executable pushedImage() throws IOException {
        byte[] layer = content("layer");
        issuer.run(
                "image push --max-failures 1",
                Files.write(
                        directory.resolve("image.tar"),
                        TestArchive.oci(List.of("shop:1"), layer).tar()));
        byte[] manifest = pull(imagePort, "/v2/shop/manifests/1");
        return () -> {
            await().untilAsserted(
                            () -> assertThat(issuer.run("image status shop:1")).contains("1 ready: issuer"));
            assertThat(pull(imagePort, "/v2/shop/manifests/1")).isEqualTo(manifest);
            assertThat(pull(imagePort, "/v2/shop/blobs/" + Sha256.of(layer))).isEqualTo(layer);
        };
    }

    private Executable durableTopic() {
        String resume = "subscribe orders --durable billing --from earliest --count";
        issuer.run("publish orders --ack stored first");
        assertThat(issuer.run(resume, 1)).isEqualTo("first");
        issuer.run("publish orders --ack stored second");
        edge.run("publish orders --ack stored third");
        String replay = "subscribe orders --from earliest --count 3";
        return () -> {
            assertThat(issuer.run(replay).lines()).containsExactlyInAnyOrder("first", "second", "third");
            issuer.run("publish orders --ack stored fourth");
            assertThat(issuer.run(resume, 3).lines()).containsExactlyInAnyOrder("second", "third", "fourth");
        };
    }

    private Executable cache() throws IOException {
        Path copy = directory.resolve("download");
        origin.file("/model", content("model"), "\"1\"").file("/other", content("other"), "\"2\"");
        issuer.run("get -o", copy, origin.uri("/model"));
        Path history = await().until(() -> find(state(issuer), "\\.history"), found -> !found.isEmpty())
                .get(0);
        List<String> requests = Files.readAllLines(history);
        return () -> {
            issuer.run("store verify");
            Files.delete(copy);
            issuer.run("get --no-origin -o", copy, origin.uri("/model"));
            assertThat(copy).hasBinaryContent(content("model"));
            // A new request rewrites the history from what the node has read.
            String before = Files.readString(history);
            issuer.run("get -o", copy, origin.uri("/other"));
            await().until(() -> !Files.readString(history).equals(before));
            assertThat(Files.readAllLines(history)).containsAll(requests);
        };
    }

    /** Only a file that is larger than the node's cache leaves a partial download. */
    private Executable partialDownload() throws Exception {
        Path output = Files.createDirectory(directory.resolve("output"));
        Path copy = output.resolve("large");
        byte[] large = Arrays.copyOf(content("large"), 3 * BYTES);
        CountDownLatch resumed = new CountDownLatch(1);
        long pauseBytes = origin.sentBytes() + 2L * BYTES;
        origin.file("/large", large, "\"3\"").eachPart(() -> {
            if (origin.sentBytes() > pauseBytes) {
                WebServer.await(resumed);
            }
        });
        Process get = startReleased("get -o", copy, origin.uri("/large"), "--node", edge.config);
        await().until(() -> find(output, ".*\\.part").stream()
                .anyMatch(part -> part.toFile().length() > 0));
        get.destroy();
        get.waitFor();
        resumed.countDown();
        // Without a digest, a changed byte survives, which shows that the download has resumed.
        byte[] marked = large.clone();
        marked[0]++;
        Files.write(find(output, ".*\\.partial").get(0), new byte[] {marked[0]}, StandardOpenOption.WRITE);
        return () -> {
            edge.run("get -o", copy, origin.uri("/large"));
            assertThat(copy).hasBinaryContent(marked);
        };
    }

    private Executable mirrorResponses() throws IOException {
        byte[] blob = content("public");
        byte[] index = TestArchive.json("an index");
        String blobPath = "/v2/public/blobs/" + Sha256.of(blob);
        origin.file(blobPath, blob, "\"4\"").file("/index", index, "\"5\"");
        pull(registryPort, blobPath);
        pull(httpPort, "/index");
        return () -> {
            Stream.of(blobPath, "/index")
                    .forEach(path -> origin.answer(path, exchange -> exchange.sendResponseHeaders(503, -1)));
            assertThat(pull(registryPort, blobPath)).isEqualTo(blob);
            assertThat(pull(httpPort, "/index")).isEqualTo(index);
        };
    }

    private Executable mirrorMarkers() throws Exception {
        Path hosts = directory.resolve("certs.d");
        runReleased("mirror setup containerd --write", hosts, "--node", issuer.config);
        assertThat(find(hosts, "hosts.toml")).isNotEmpty();
        return () -> {
            TokenCluster.run(NodeProcess.words("mirror setup containerd --undo", hosts))
                    .succeeds();
            assertThat(find(directory, "hosts.toml")).isEmpty();
        };
    }

    private Executable records() throws Exception {
        runReleased("revoke stolen --force --node", issuer.config);
        runReleased(
                "ca endorse --directory",
                directory.resolve("next-ca"),
                "--former",
                state(issuer).resolve("issuer/ca.pem"),
                "--node",
                issuer.config);
        JsonNode revocations = issuer.get("/v1/revocations");
        return () -> {
            assertRetained(revocations, issuer.get("/v1/revocations"));
            assertThat(Endorsements.verified(
                            RecordFiles.in(state(issuer)).load(),
                            PemFile.readCertificates(directory.resolve("next-ca/ca.pem"))))
                    .as("records that are valid under the next CA alone")
                    .anyMatch(record -> record.id().author().equals("issuer"));
        };
    }

    private Executable issuerAndBackup(String token) throws Exception {
        Path backup = directory.resolve("backup");
        runReleased("ca backup", backup, "--node", issuer.config);
        return () -> {
            TokenCluster.run(NodeProcess.words(
                            "join --name late --address 127.0.0.1 --directory", directory.resolve("late"), token))
                    .succeeds();
            Path restored = directory.resolve("restored");
            TokenCluster.run(NodeProcess.words("ca restore", backup, "--directory", restored))
                    .succeeds();
            assertThat(restored.resolve("state/issuer/ca.key"))
                    .hasSameBinaryContentAs(state(issuer).resolve("issuer/ca.key"));
        };
    }

    private Executable pendingHook() throws IOException {
        Path gate = Files.createFile(edge.received("hooked.wait"));
        issuer.send(build("hooked", "1"));
        await().untilAsserted(() -> assertThat(edge.received("hooked.log")).hasContent("ran"));
        return () -> {
            Files.delete(gate);
            await().untilAsserted(() -> assertThat(edge.received("hooked.log")).hasContent("ran\nran"));
        };
    }

    private Executable partialCopy() throws IOException {
        Path file = Files.write(directory.resolve("partial"), content("partial"));
        String transfer = issuer.sendAt(SLOW, file);
        Executable resumed = storedChunks(file);
        return () -> {
            resumed.execute();
            issuer.hurry(transfer);
            ProcessFleet.awaitFile(edge, file);
        };
    }

    private Executable partialPipedCopy() throws IOException {
        Path file = Files.write(directory.resolve("piped"), content("piped"));
        OutputStream input =
                startReleased("send - --name piped --node", issuer.config).getOutputStream();
        Files.copy(file, input);
        input.flush();
        Executable resumed = storedChunks(file);
        return () -> {
            resumed.execute();
            input.close();
            ProcessFleet.awaitFile(edge, file);
        };
    }

    private Executable storedChunks(Path file) {
        long bytes =
                await().until(() -> edge.transfer(file).path("verifiedBytes").asLong(), verified -> verified > 0);
        return () -> edge.awaitTransfer(
                bytes + " resumed bytes",
                file,
                transfer -> transfer.path("resumedBytes").asLong() >= bytes);
    }

    private Executable failedMember() throws InterruptedException {
        edge.kill();
        await().untilAsserted(() ->
                assertThat(state(issuer).resolve("unreachable")).content().contains("\"edge\""));
        return () -> assertThat(issuer.run("tree")).containsPattern("unreachable since .*: edge");
    }

    /** Later builds may add fields. */
    private static void assertRetained(JsonNode before, JsonNode after) {
        if (before.isObject()) {
            before.properties().forEach(field -> assertRetained(field.getValue(), after.required(field.getKey())));
        } else if (before.isArray()) {
            assertThat(after).hasSameSizeAs(before);
            for (int index = 0; index < before.size(); index++) {
                assertRetained(before.get(index), after.get(index));
            }
        } else {
            assertThat(after).isEqualTo(before);
        }
    }

    private static void awaitStored(NodeProcess node, String... paths) {
        for (String path : paths) {
            await(node.name + " has stored " + path)
                    .until(() -> Files.exists(state(node).resolve(path)));
        }
    }

    /** A node continues without a small file that it cannot read, but names it in a warning. */
    private void assertNoWarningAboutFiles(NodeProcess node) {
        assertThat(node.output().lines())
                .noneMatch(line -> line.matches(".*(WARN|ERROR).*") && line.contains(directory.toString()));
    }

    private String runReleased(String command, Object... arguments) throws Exception {
        try (CommandProcess process =
                CommandProcess.start(CommandProcess.from(release.classPath(), NodeProcess.words(command, arguments)))) {
            assertThat(process.exitCode()).as(process.err()).isZero();
            return process.out().strip();
        }
    }

    private Process startReleased(String command, Object... arguments) throws IOException {
        Process process = CommandProcess.from(release.classPath(), NodeProcess.words(command, arguments))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("command-" + commands.size()).toFile())
                .start();
        commands.add(process);
        return process;
    }

    private Path build(String name, String version) throws IOException {
        Path build = Files.createDirectories(directory.resolve(name));
        Files.writeString(build.resolve("version"), version);
        return build;
    }

    private static Path state(NodeProcess node) {
        return node.config.resolveSibling("state");
    }

    private static List<Path> find(Path root, String namePattern) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.getFileName().toString().matches(namePattern))
                    .toList();
        }
    }

    private static byte[] content(String name) {
        byte[] content = new byte[BYTES];
        new Random(name.hashCode()).nextBytes(content);
        return content;
    }

    private static byte[] pull(int port, String path) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return in.readAllBytes();
        }
    }
}
