package dev.banyan.server.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ImageRetentionTest {
    private final int mirror = FreePorts.next();

    @TempDir
    Path root;

    private String push(TokenCluster nodes, String tag, String... options) throws IOException {
        Path archive = Files.write(
                root.resolve(tag + ".tar"),
                TestArchive.oci(List.of("shop:" + tag), TestArchive.json(tag)).tar());
        return nodes.at(
                        "issuer",
                        Stream.concat(
                                        Stream.of("image", "push", archive.toString(), "--where", "role=web"),
                                        Stream.of(options))
                                .toArray(String[]::new))
                .succeeds()
                .out();
    }

    private int pull(String tag) throws Exception {
        URI manifest = URI.create("http://127.0.0.1:" + mirror + "/v2/shop/manifests/" + tag);
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(HttpRequest.newBuilder(manifest).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void aReleaseThatADeploymentRunsOutlivesLaterBuildsUntilAPushSetsALimit() throws Exception {
        try (TokenCluster nodes = new TokenCluster(root).init()) {
            nodes.join(nodes.token("--name", "web"), "web").succeeds();
            nodes.start("web", "banyan.labels.role=web", "banyan.mirror.port=" + mirror);
            await().until(() -> nodes.at("issuer", "member", "list").out().contains("role=web"));
            push(nodes, "1.0");
            Path application = Files.createDirectory(root.resolve("app"));
            Files.writeString(application.resolve("compose.yaml"), "services: {web: {image: localhost:5000/shop:1.0}}");
            nodes.at("issuer", "deploy", application.toString(), "--where", "role=web")
                    .succeeds();

            for (int build = 1; build <= 10; build++) {
                assertThat(push(nodes, "ci-" + build)).doesNotContain("expired");
            }
            assertThat(pull("1.0")).isEqualTo(200);

            assertThat(push(nodes, "ci-11", "--keep", "10")).contains("expired shop:1.0", "expired shop:ci-1");
            assertThat(push(nodes, "ci-12")).contains("expired shop:ci-2");
            assertThat(pull("1.0")).isEqualTo(404);

            assertThat(push(nodes, "ci-13", "--keep", "all")).doesNotContain("expired");
            assertThat(push(nodes, "ci-14")).doesNotContain("expired");
        }
    }
}
