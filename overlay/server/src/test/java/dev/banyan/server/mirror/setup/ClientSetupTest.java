package dev.banyan.server.mirror.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.Repository;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientSetupTest {
    private static String setup(ClientSetup.Client client, String registries, String ports) {
        return setup(client, registries, ports, Optional.empty(), Path.of("/etc"));
    }

    private static String setup(
            ClientSetup.Client client, String registries, String ports, Optional<Path> caFile, Path etc) {
        String mirror = "port = 5000, registries = [" + registries + "], ports {" + ports + "}";
        MirrorSettings settings =
                MirrorSettings.from(Section.at(ConfigFactory.parseString("mirror {" + mirror + "}"), "mirror"));
        return String.join("\n", ClientSetup.generate(client, settings, caFile, etc));
    }

    /** The code blocks of the manual. */
    private static List<String> manual() throws IOException {
        return List.of(Files.readString(Repository.ROOT.resolve("overlay/docs/guides/images.md"))
                        .split("```"))
                .stream()
                .filter(block -> !block.isBlank())
                .toList();
    }

    @Test
    void theManualShowsWhatTheCommandPrints() throws IOException {
        assertThat(manual())
                .anySatisfy(code -> assertThat(setup(ClientSetup.Client.CONTAINERD, "ghcr.io", ""))
                        .startsWith(code.strip()))
                .anySatisfy(code -> assertThat(setup(ClientSetup.Client.PODMAN, "ghcr.io", "\"5001\" = docker.io"))
                        .startsWith(code.strip() + "\n"));
    }

    @Test
    void aRegistryWithAPortHasAFolderThatContainerdFinds() {
        assertThat(setup(ClientSetup.Client.CONTAINERD, "\"http://registry.test:5000\"", ""))
                .contains("/registry.test_5000_/hosts.toml", "server = \"http://registry.test:5000\"");
    }

    @Test
    void containerdKeepsTheCertificatesThatItNeedsToBypassTheMirror(@TempDir Path etc) throws IOException {
        Path present = Files.createDirectories(etc.resolve("containerd/certs.d/r.test:5000"));
        for (String file : List.of("ca.crt", "me.cert", "me.key")) {
            Files.createFile(present.resolve(file));
        }
        assertThat(setup(
                        ClientSetup.Client.CONTAINERD,
                        "\"r.test:5000\"",
                        "",
                        Optional.of(Path.of("/company.pem")),
                        etc))
                .contains("""
                        server = "https://r.test:5000"
                        ca = ["DIR/ca.crt", "/company.pem"]
                        client = [["DIR/me.cert", "DIR/me.key"]]
                        """.replace("DIR", present.toString()));
    }

    @Test
    void containerdFallsBackToTheSameProjectAsTheMirrorUses() {
        assertThat(setup(ClientSetup.Client.CONTAINERD, "\"docker.io=https://harbor.test/v2/hub\"", ""))
                .containsSubsequence(
                        "/docker.io/hosts.toml\n[host.\"http://127.0.0.1:5000\"]",
                        "[host.\"https://harbor.test/v2/hub\"]\n  override_path = true\n")
                .as("pushes still go to the registry")
                .doesNotContain("server =");
    }

    @Test
    void dockerGetsDockerHubOverAPortOfItsOwn() {
        assertThat(setup(ClientSetup.Client.DOCKER, "ghcr.io", "\"5001\" = docker.io"))
                .contains(
                        "\"registry-mirrors\": [\"http://127.0.0.1:5001\"]", "/etc/docker/certs.d/ghcr.io/hosts.toml");
        assertThat(setup(ClientSetup.Client.DOCKER, "ghcr.io", "")).contains("needs a port of its own");
    }

    @Test
    void dockerKeepsItsSettingsAndItsOtherMirrors(@TempDir Path etc) throws IOException {
        Path file = Files.createDirectory(etc.resolve("docker")).resolve("daemon.json");
        Files.writeString(
                file,
                "{\"data-root\": \"/d\", \"registry-mirrors\": [\"https://c.test\", \"http://localhost:5000/\"]}");
        assertThat(setup(ClientSetup.Client.DOCKER, "", "\"5001\" = docker.io", Optional.empty(), etc))
                .contains("\"data-root\": \"/d\",", "[\"http://127.0.0.1:5001\",\"https://c.test\"]");
        Files.writeString(file, "{");
        assertThat(setup(ClientSetup.Client.DOCKER, "", "\"5001\" = docker.io", Optional.empty(), etc))
                .contains("is not valid JSON")
                .doesNotContain("registry-mirrors");
    }

    @Test
    void podmanKeepsItsMirrorsFlagsAndBlocks(@TempDir Path etc) throws IOException {
        Path directory = Files.createDirectories(etc.resolve("containers/registries.conf.d"));
        Files.writeString(directory.resolveSibling("registries.conf"), "[registries.block]\nregistries = ['b.test']");
        Files.writeString(directory.resolve("99-own.conf"), """
                registry = [
                  { prefix = "*.corp.test", insecure = true, mirror = [{ location = "c.test" }] },
                  { location = "a.corp.test/team", mirror-by-digest-only = true },
                  { prefix = "r.test", location = "c.test/r" },
                ]
                """);
        String ports = "\"5001\" = a.corp.test, \"5002\" = b.test, \"5003\" = r.test";
        String printed = setup(ClientSetup.Client.PODMAN, "", ports, Optional.empty(), etc);
        assertThat(printed)
                .doesNotContain(":5002", ":5003")
                .contains("No entry for b.test", "No entry for r.test", """
                /99-own_mirror.conf
                [[registry]]
                location = "a.corp.test"
                prefix = "a.corp.test"
                insecure = true
                [[registry.mirror]]
                location = "127.0.0.1:5001"
                insecure = true
                [[registry.mirror]]
                location = "c.test"

                [[registry]]
                location = "a.corp.test/team"
                mirror-by-digest-only = true
                [[registry.mirror]]
                location = "127.0.0.1:5001/team"
                """);
        Files.writeString(directory.resolve("99-own_mirror.conf"), printed);
        assertThat(setup(ClientSetup.Client.PODMAN, "", ports, Optional.empty(), etc))
                .doesNotContain("[[registry]]");
    }
}
