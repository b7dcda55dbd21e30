package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Two hosts, each with a node and a real containerd, and a registry that requires a login. */
@Tag("extended")
@EnabledIf("dev.banyan.dist.processes.ImagePushProcessTest#canRunContainers")
class ContainerdContentTest {
    private static final String LOGIN = "team:secret";
    private static final String MANIFEST = "application/vnd.oci.image.manifest.v1+json";

    @TempDir
    Path root;

    private final List<Process> daemons = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Process daemon : daemons) {
            daemon.destroyForcibly().waitFor();
        }
    }

    @Test
    void aSecondHostGetsTheLayersOfTheFirstOnlyWithCredentials() throws Exception {
        byte[] noise = new byte[4 << 20];
        new Random(1).nextBytes(noise);
        byte[] layer = new TestArchive().file("noise", noise).tar();
        try (WebServer registry = new WebServer();
                TokenCluster nodes = new TokenCluster(root).init()) {
            String image = publish(registry, layer);
            Path first = host("a");
            Path second = host("b");
            assertThat(pull(first, "--plain-http", "--user", LOGIN, image)).isZero();

            nodes.join(nodes.token("--name", "web"), "web").succeeds();
            nodes.stop("issuer");
            nodes.start("issuer", "banyan.mirror.content-store=\"" + store(first) + "\"");
            Files.writeString(
                    nodes.directory("web").resolve("node.conf"),
                    "\nbanyan.mirror { port = %d, registries = [\"%s\"] }"
                            .formatted(FreePorts.next(), registry.uri("")),
                    StandardOpenOption.APPEND);
            nodes.start("web");
            await().untilAsserted(() -> assertThat(new ObjectMapper()
                            .readTree(
                                    nodes.at("web", "tree", "--json").succeeds().out())
                            .path("nodes"))
                    .hasSize(2));
            String hosts = second.resolve("hosts").toString();
            nodes.at("web", "mirror", "setup", "containerd", "--write", hosts).succeeds();
            Path copy = store(second).resolve("blobs/sha256/" + Sha256.hex(layer));
            long sentBefore = registry.sentBytes();

            assertThat(pull(second, "--hosts-dir", hosts, image)).isNotZero();
            assertThat(copy).doesNotExist();

            assertThat(pull(second, "--hosts-dir", hosts, "--user", LOGIN, image))
                    .isZero();
            assertThat(copy).hasBinaryContent(layer);
            assertThat(registry.sentBytes() - sentBefore).isLessThan(10_000);
        }
    }

    /** Returns the name of the image. */
    private static String publish(WebServer registry, byte[] layer) {
        String architecture = System.getProperty("os.arch").replace("aarch64", "arm64");
        byte[] config = """
                {"os":"linux","architecture":"%s","rootfs":{"type":"layers","diff_ids":["%s"]}}""".formatted(architecture, Sha256.prefixedHex(layer)).getBytes(StandardCharsets.UTF_8);
        byte[] manifest = """
                {"schemaVersion":2,"mediaType":"%s",
                "config":{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"%s","size":%d},
                "layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar","digest":"%s","size":%d}]}""".formatted(
                        MANIFEST, Sha256.prefixedHex(config), config.length, Sha256.prefixedHex(layer), layer.length)
                .getBytes(StandardCharsets.UTF_8);
        serve(registry, "blobs/" + Sha256.prefixedHex(layer), layer);
        serve(registry, "blobs/" + Sha256.prefixedHex(config), config);
        serve(registry, "manifests/" + Sha256.prefixedHex(manifest), manifest);
        serve(registry, "manifests/1", manifest);
        return registry.uri("").getAuthority() + "/app:1";
    }

    private static void serve(WebServer registry, String path, byte[] content) {
        registry.answer("/v2/app/" + path, exchange -> {
            if (OriginClient.basicAuthorization(LOGIN)
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.getResponseHeaders().set("Content-Type", MANIFEST);
                exchange.getResponseHeaders().set("Docker-Content-Digest", Sha256.prefixedHex(content));
                registry.send(exchange, content, "\"1\"");
            } else {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"registry\"");
                exchange.sendResponseHeaders(401, -1);
            }
        });
    }

    private Path host(String name) throws IOException {
        Path directory = Files.createDirectories(root.resolve(name));
        daemons.add(ImagePushProcessTest.startContainerd(directory));
        await().until(() -> Files.exists(directory.resolve("c.sock")));
        return directory;
    }

    private static Path store(Path host) {
        return host.resolve("containerd/root/io.containerd.content.v1.content");
    }

    private static int pull(Path host, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "ctr", "--address", host.resolve("c.sock").toString(), "images", "pull", "--snapshotter", "native"));
        command.addAll(List.of(arguments));
        ProcessBuilder ctr = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        ctr.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy"));
        return ctr.start().waitFor();
    }
}
