package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Repository;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.overlay.node.control.Dependencies;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes work without the jars that reference/java-api.md lets applications exclude, and name what is missing or mismatched. */
class ClassPathTest {
    /** Excluded by the POM; the tests' own dependencies may bring them back. */
    private static final List<String> DROPPED = List.of("lz4-java", "pekko-pki", "asn-one", "pekko-cluster-tools");

    private static final List<String> CORE = List.of(
            "pekko-cluster-typed",
            "pekko-cluster",
            "pekko-distributed-data",
            "pekko-coordination",
            "pekko-remote",
            "agrona",
            "pekko-protobuf-v3");
    private static final List<String> DOWNLOADS = List.of("httpclient5", "httpcore5", "httpcore5-h2");
    private static final List<String> EXTRAS = List.of(
            "jackson-module-scala",
            "paranamer",
            "jackson-dataformat-csv",
            "ssl-config-core",
            "sqlite-jdbc",
            "zstd-jni",
            "netty-tcnative-boringssl-static",
            "netty-tcnative-classes",
            "netty-transport-classes-epoll",
            "netty-transport-native-epoll");
    private static final String[] WORKS = {
        "acknowledged: 2", "heard: Message", "symbol=EUR", "directory: 1", "stream: 1", "text: 1, compressed: false"
    };

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"1.6.0", "1.1.5", "2.0.0", "2.0.0-M1", "0.0.0+1-abc"})
    void anUnsupportedPekkoVersionIsRefused(String version) {
        assertThatThrownBy(() -> Dependencies.requireSupported(version))
                .isInstanceOf(OverlayException.class)
                .hasMessageContainingAll("Pekko 1.7", "pekko-actor " + version);
    }

    @Test
    void theManualNamesEveryJarThatTheseTestsExclude() throws IOException {
        Path docs = Repository.ROOT.resolve("overlay/docs");
        assertThat(Files.readString(docs.resolve("guides/dependencies.md"))
                        + Files.readString(docs.resolve("reference/java-api.md")))
                .contains(
                        Stream.of(CORE, DOWNLOADS, EXTRAS).flatMap(List::stream).toList());
    }

    @Test
    @Tag("long")
    void aCoreNodeWorksWithoutTheExtras() throws Exception {
        assertThat(runBesideACore(NodeRole.CORE, without(List.of(EXTRAS))))
                .contains(WORKS)
                .contains("fetched")
                .doesNotContain("Could not load", "NoClassDef");
    }

    @Test
    @Tag("long")
    void anEdgeNodeWorksWithoutAllOptionalJarsAndRefusesDownloads() throws Exception {
        assertThat(runBesideACore(NodeRole.EDGE, without(List.of(CORE, DOWNLOADS, EXTRAS))))
                .contains(WORKS)
                .containsPattern("refused: downloads need Apache HttpClient 5.*dev.banyan:banyan-overlay")
                .doesNotContain("NoClassDef");
    }

    @Test
    @Tag("long")
    void aStoringNodeNamesTheMissingLibrary() throws Exception {
        assertThat(run(without(List.of(EXTRAS)), Map.of("topic.durable.0", "orders.>"), ""))
                .contains("banyan.topic.durable needs org.xerial:sqlite-jdbc");
    }

    @Test
    @Tag("long")
    void aCoreNodeNamesTheMissingModule() throws Exception {
        assertThat(run(without(List.of(CORE)), Map.of(), ""))
                .contains("refused: pekko-cluster-typed_2.13 is missing from the class path; a core node needs it");
    }

    @Test
    @Tag("long")
    void aLatencyMatrixNamesTheMissingParser() throws Exception {
        Path matrix = Files.writeString(directory.resolve("matrix.csv"), "0,1\n1,0\n");
        assertThat(run(without(List.of(EXTRAS)), Map.of("emulation.enabled", true, "emulation.matrix", matrix), ""))
                .containsPattern("refused: .*banyan.emulation.matrix.*jackson-dataformat-csv");
    }

    @Test
    @Tag("long")
    void mixedPekkoVersionsAreRefusedInOneLine() throws Exception {
        List<String> classPath = new ArrayList<>(without(List.of()));
        String original = classPath.stream()
                .filter(entry -> isJar(entry, "pekko-slf4j"))
                .findFirst()
                .orElseThrow();
        classPath.set(
                classPath.indexOf(original),
                relabelled(Path.of(original), "1.1.5").toString());

        assertThat(run(classPath, Map.of(), "").lines())
                .singleElement()
                .asString()
                .matches("refused: the class path mixes pekko-actor \\S+ with pekko-slf4j 1.1.5; .*");
    }

    private Path relabelled(Path jar, String version) throws IOException {
        Path copy = directory.resolve(jar.getFileName());
        try (JarInputStream in = new JarInputStream(Files.newInputStream(jar))) {
            Manifest manifest = in.getManifest();
            manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, version);
            try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(copy), manifest)) {
                for (JarEntry entry = in.getNextJarEntry(); entry != null; entry = in.getNextJarEntry()) {
                    out.putNextEntry(new JarEntry(entry.getName()));
                    in.transferTo(out);
                }
            }
        }
        return copy;
    }

    private static List<String> without(List<List<String>> lists) {
        List<String> all = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        List<String> excluded = lists.stream().flatMap(List::stream).toList();
        assertThat(excluded).allMatch(artifact -> all.stream().anyMatch(entry -> isJar(entry, artifact)));
        return all.stream()
                .filter(entry -> Stream.concat(DROPPED.stream(), excluded.stream())
                        .noneMatch(artifact -> isJar(entry, artifact)))
                .toList();
    }

    private static boolean isJar(String entry, String artifact) {
        return new File(entry).getName().matches(artifact + "(_2\\.13)?-\\d.*\\.jar");
    }

    /** Runs the probe with TLS, as a member of a group whose other member runs in this JVM. */
    private String runBesideACore(NodeRole role, List<String> classPath) throws Exception {
        TestAuthority authority = new TestAuthority(directory, "ours");
        HttpServer origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        origin.start();
        try (Nodes nodes = new Nodes(directory)) {
            Map<String, Object> security = authority.issue("a");
            Overlay core = nodes.start("a", settings -> Nodes.secured(settings, security));
            nodes.party("g")
                    .receiveEverywhere()
                    .at("a")
                    .topic("prices", TopicCodec.bytes())
                    .listen(SubscribeOptions.latest(), delivery -> {});
            Map<String, Object> settings = new TreeMap<>();
            authority.issue("probe").forEach((key, value) -> settings.put("security." + key, value));
            settings.put("role", role.text());
            settings.put(
                    role == NodeRole.EDGE ? "edge-seeds.0" : "seed-nodes.0",
                    role == NodeRole.EDGE ? core.dataAddress() : core.controlAddress());
            return run(
                    classPath,
                    settings,
                    "http://127.0.0.1:" + origin.getAddress().getPort() + "/file");
        } finally {
            origin.stop(0);
        }
    }

    private String run(List<String> classPath, Map<String, Object> settings, String url) throws Exception {
        Path sent = Files.createDirectory(directory.resolve("sent"));
        Files.writeString(sent.resolve("file"), "content");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, classPath),
                "-Dbanyan.name=probe",
                "-Dbanyan.bulk.patch=always",
                "-Dbanyan.state-directory=" + directory.resolve("state")));
        settings.forEach((key, value) -> command.add("-Dbanyan." + key + "=" + value));
        command.addAll(List.of(ClassPathProbe.class.getName(), sent.toString(), url));
        Path output = directory.resolve("output");
        Process java = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(java.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                    .as("the probe has ended")
                    .isTrue();
        } finally {
            java.destroyForcibly();
        }
        return Files.readString(output);
    }
}
