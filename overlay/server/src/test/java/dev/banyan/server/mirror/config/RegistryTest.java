package dev.banyan.server.mirror.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.server.mirror.oci.RegistryPath;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistryTest {
    private static final String DIGEST = "sha256:" + "0a".repeat(32);

    @Test
    void aRegistryIsNamedAsImagesAre() {
        assertThat(Registry.parse("docker.io").base()).hasToString("https://registry-1.docker.io");
        assertThat(Registry.parse("GHCR.io").name()).isEqualTo("ghcr.io");
        assertThat(Registry.parse("http://127.0.0.1:5000").name()).isEqualTo("127.0.0.1:5000");
        assertThat(Registry.parse("http://127.0.0.1:5000").apiUrl("/v2/a/tags/list"))
                .hasToString("http://127.0.0.1:5000/v2/a/tags/list");
        for (String text : List.of("", "ghcr.io/team", "ftp://host", "user@host", "a b")) {
            assertThatThrownBy(() -> Registry.parse(text)).as(text).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aRegistryMayBeBelowAPathOrAProjectOfAnotherServer() {
        Registry prefixed = Registry.parse("https://Repo.test/Api/Docker/");
        assertThat(prefixed.name()).isEqualTo("repo.test");
        assertThat(prefixed.apiUrl("/v2/a/tags/list")).hasToString("https://repo.test/Api/Docker/v2/a/tags/list");
        assertThat(prefixed.pingUrl()).hasToString("https://repo.test/Api/Docker/v2/");

        Registry project = Registry.parse("docker.io = https://harbor.test/v2/hub");
        assertThat(project.name()).isEqualTo("docker.io");
        assertThat(project.apiUrl("/v2/library/a/tags/list"))
                .hasToString("https://harbor.test/v2/hub/library/a/tags/list");
        assertThat(project.pingUrl()).hasToString("https://harbor.test/v2/");

        assertThat(Registry.parse("https://r.test/v2/").apiUrl("/v2/a/tags/list"))
                .hasToString("https://r.test/v2/a/tags/list");
    }

    @Test
    void aPasswordInARegistryIsRefusedWithoutBeingPrinted() {
        assertThatThrownBy(() -> Registry.parse("https://user:SECRET@r.test"))
                .hasMessageContaining("credentials")
                .hasMessageNotContaining("SECRET");
    }

    @Test
    void aPathIsReadFromItsEnd() {
        assertThat(RegistryPath.parse("/v2/team/blobs/app/blobs/" + DIGEST))
                .contains(new RegistryPath("team/blobs/app", "blobs", DIGEST));
        assertThat(RegistryPath.parse("/v2/a/manifests/latest").orElseThrow().hasDigest())
                .isFalse();
        assertThat(RegistryPath.parse("/v2/a/blobs/" + DIGEST.toUpperCase(java.util.Locale.ROOT))
                        .orElseThrow()
                        .hasDigest())
                .isTrue();
        for (String path : List.of(
                "/v2/a/../b/blobs/x",
                "/v2//blobs/x",
                "/v2/a/uploads/x",
                "/v2/a/blobs/x/y",
                "/v2/a/blobs/..",
                "/v2/a/blobs/x?y",
                "/v2/" + "a/".repeat(15_000) + "blobs/x",
                "/a")) {
            assertThat(RegistryPath.parse(path)).as(path).isEmpty();
        }
    }
}
