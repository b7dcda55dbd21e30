package dev.banyan.server.cli.download;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import dev.banyan.server.daemon.NodeMain;
import dev.banyan.server.daemon.StandaloneNode;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A real registry with a small image, real nodes and real clients, all on loopback. */
abstract class ImagePullFixture {
    static final int NODES = 3;
    private static final String CONFIG = "application/vnd.oci.image.config.v1+json";
    private static final String LAYER = "application/vnd.oci.image.layer.v1.tar+gzip";
    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";

    @TempDir
    Path directory;

    private int seed;
    private final List<StandaloneNode> nodes = new ArrayList<>();
    final List<Process> processes = new ArrayList<>();

    static boolean isOnPath(String... programs) {
        return Stream.of(programs)
                .allMatch(program -> Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(path -> Files.isExecutable(Path.of(path, program))));
    }

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(StandaloneNode::close);
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    void pushImage(int registry) throws Exception {
        writeImage(directory.resolve("image"));
        run(
                "skopeo",
                "--insecure-policy",
                "copy",
                "--dest-tls-verify=false",
                "oci:" + directory.resolve("image") + ":v1",
                "docker://127.0.0.1:" + registry + "/team/app:v1");
    }

    /** Each node's client pulls the image at the same time. */
    void pullAll(int registry, List<Integer> mirrors) throws Exception {
        assertPulled(mirrors, startPulls(registry, mirrors));
    }

    List<Process> startPulls(int registry, List<Integer> mirrors) throws IOException {
        List<Process> pulls = new ArrayList<>();
        for (int mirror : mirrors) {
            pulls.add(startPull(registry, mirror));
        }
        return pulls;
    }

    Process startPull(int registry, int mirror) throws IOException {
        return start(
                directory.resolve("pull-" + mirror + ".log"),
                "skopeo",
                "--registries-conf",
                registriesConf(registry, mirror).toString(),
                "--insecure-policy",
                "copy",
                "docker://127.0.0.1:" + registry + "/team/app:v1",
                "oci:" + directory.resolve("copy-" + mirror) + ":v1");
    }

    void assertPulled(List<Integer> mirrors, List<Process> pulls) throws Exception {
        for (int i = 0; i < pulls.size(); i++) {
            assertThat(pulls.get(i).waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(pulls.get(i).exitValue())
                    .as(Files.readString(directory.resolve("pull-" + mirrors.get(i) + ".log")))
                    .isZero();
        }
    }

    /** Returns the digests of the layers and configurations that the registry sent, as its log says */
    static List<String> sentBlobs(Path log) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains("\"GET /v2/team/app/blobs/"))
                // The check of a client's access reads one byte, or none if it is conditional.
                .filter(line -> !line.contains("\" 206 1 ") && !line.contains("\" 304 0 "))
                .map(line -> line.replaceAll(".*/blobs/(\\S+) .*", "$1"))
                .toList();
    }

    Path config(int node) {
        return directory.resolve("n" + node + ".conf");
    }

    Path startRegistry(int port) throws IOException {
        return startRegistry(port, "");
    }

    /** @param http more entries of that section, each after a comma */
    Path startRegistry(int port, String http) throws IOException {
        Path config = Files.writeString(
                directory.resolve("registry.yml"), """
                version: 0.1
                log: {level: error}
                storage: {filesystem: {rootdirectory: "%s"}}
                http: {addr: "127.0.0.1:%d"%s}
                """.formatted(directory.resolve("registry"), port, http));
        Path log = directory.resolve("registry.log");
        start(log, "docker-registry", "serve", config.toString());
        awaitListening(port);
        return log;
    }

    static void awaitListening(int port) {
        await().until(() -> {
            try (Socket open = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return open.isConnected();
            } catch (IOException e) {
                return false;
            }
        });
    }

    Process start(Path log, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        return process;
    }

    void run(String... command) throws Exception {
        Path log = directory.resolve("run.log");
        Process process = start(log, command);
        assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    }

    /** Starts three nodes, and returns the ports of their mirrors */
    List<Integer> startNodes(int registry) throws IOException {
        return startNodes(registry, node -> "");
    }

    /** @param more further settings, by the number of the node */
    List<Integer> startNodes(int registry, IntFunction<String> more) throws IOException {
        seed = FreePorts.next();
        List<Integer> mirrors = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            int mirror = FreePorts.next();
            mirrors.add(mirror);
            nodes.add(
                    StandaloneNode.start(NodeConfig.load(writeConfig(i, registry, mirror, more.apply(i)), List.of())));
        }
        awaitTreeOf(NODES);
        return mirrors;
    }

    /** Who has no place there yet fetches for itself. */
    private void awaitTreeOf(int members) {
        await("one tree of " + members).until(() -> {
            TestConsole console = new TestConsole();
            int code = console.run("tree", "--json", "--node", config(0).toString());
            return code == ExitCode.OK && console.out().split("\"attached\":true", -1).length == members + 1;
        });
    }

    /** Starts one more in a process of its own, and waits until it has joined. */
    Process startProcess(int number, int registry, int mirror) throws IOException {
        Process process = start(
                directory.resolve("n" + number + ".log"),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                NodeMain.class.getName(),
                writeConfig(number, registry, mirror, "").toString());
        awaitTreeOf(number + 1);
        return process;
    }

    private Path writeConfig(int number, int registry, int mirror, String more) throws IOException {
        return Files.writeString(config(number), """
                    banyan {
                      name = n%d
                      light = on
                      link.threads = 1
                      state-directory = "%s"
                      seed-nodes = ["127.0.0.1:%d"]
                      control.port = %d
                      mirror.serve-without-origin = on
                      mirror.ports { "%d" = "http://127.0.0.1:%d" }
                      %s
                    }
                    """.formatted(
                        number, directory.resolve("n" + number), seed, number == 0 ? seed : 0, mirror, registry, more));
    }

    private Path registriesConf(int registry, int mirror) throws IOException {
        return Files.writeString(directory.resolve("registries-" + mirror + ".conf"), """
                [[registry]]
                location = "127.0.0.1:%d"
                insecure = true
                [[registry.mirror]]
                location = "127.0.0.1:%d"
                insecure = true
                """.formatted(registry, mirror));
    }

    /** Two layers that nobody unpacks. */
    private static void writeImage(Path image) throws Exception {
        Path blobs = Files.createDirectories(image.resolve("blobs/sha256"));
        List<String> layers = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Path layer = image.resolve("layer");
            byte[] content = new byte[2_000_000];
            new Random(i).nextBytes(content);
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(layer))) {
                out.write(content);
            }
            layers.add(blob(blobs, LAYER, Files.readAllBytes(layer)));
            Files.delete(layer);
        }
        String config = blob(blobs, CONFIG, bytes("""
                {"architecture":"amd64","os":"linux","rootfs":{"type":"layers","diff_ids":[]},"config":{}}"""));
        String manifest = blob(blobs, MANIFEST, bytes("""
                {"schemaVersion":2,"mediaType":"%s","config":%s,"layers":[%s]}""".formatted(MANIFEST, config, String.join(",", layers))));
        Files.writeString(image.resolve("oci-layout"), "{\"imageLayoutVersion\":\"1.0.0\"}");
        Files.writeString(
                image.resolve("index.json"),
                "{\"schemaVersion\":2,\"manifests\":["
                        + manifest.replace("}", ",\"annotations\":{\"org.opencontainers.image.ref.name\":\"v1\"}}")
                        + "]}");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** @return what names it in a manifest */
    private static String blob(Path blobs, String type, byte[] content) throws Exception {
        String hex =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        Files.write(blobs.resolve(hex), content);
        return "{\"mediaType\":\"" + type + "\",\"digest\":\"sha256:" + hex + "\",\"size\":" + content.length + "}";
    }
}
