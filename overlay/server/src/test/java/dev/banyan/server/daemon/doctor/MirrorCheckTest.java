package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.registry.MirrorProbe;
import dev.banyan.server.mirror.setup.ContainerdSetup;
import dev.banyan.server.mirror.setup.RuntimeSurvey;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class MirrorCheckTest {
    private static final List<MirrorProbe> UNUSED = List.of(new MirrorProbe("docker.io", Optional.empty(), true));

    @TempDir
    Path root;

    private static MirrorSettings settings(String more) {
        return MirrorSettings.from(Section.at(
                ConfigFactory.parseString(
                        "m { port = 5000, registries = [docker.io], ports { \"5001\" = docker.io }\n" + more + "}"),
                "m"));
    }

    private Path put(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private void write(String more) throws IOException {
        new ContainerdSetup(root.resolve("hosts"), line -> {}, line -> {}).write(settings(more), Optional.empty());
    }

    private String findings(String more, List<MirrorProbe> probes) {
        return MirrorCheck.run(settings(more), root, probes).stream()
                .map(finding -> (finding.problem() ? "PROBLEM " : "note ") + finding.text())
                .collect(Collectors.joining("\n"));
    }

    private String findings() {
        return findings("", List.of());
    }

    @Test
    void containerdNeedsAConfigPathAndAnEntryWithTheRightPort() throws IOException {
        put("etc/containerd/config.toml", "version = 2\nimports = ['/etc/containerd/conf.d/*.toml']");
        assertThat(findings()).contains("PROBLEM", "has no config_path");
        put("etc/containerd/conf.d/a.toml", "[plugins.'io.containerd.grpc.v1.cri'.registry]\nconfig_path = '/hosts'");
        assertThat(findings()).contains("PROBLEM", "docker.io/hosts.toml does not exist");
        write("port = 4000");
        assertThat(findings()).contains("PROBLEM", "127.0.0.1:4000 first, not to 127.0.0.1:5000");
        write("");
        assertThat(findings()).isEmpty();
    }

    @Test
    void inAPodTheHostsDirectoryAndTheRequestsAreTheEvidence() throws IOException {
        String pod = "hosts-directory = \"" + root.resolve("hosts") + "\"";
        assertThat(findings("", UNUSED)).contains("containerd.configure=true");
        assertThat(findings(pod, UNUSED)).startsWith("PROBLEM containerd bypasses");
        write("");
        assertThat(findings(pod, UNUSED)).startsWith("note").contains("config_path");
        assertThat(findings(pod, List.of(new MirrorProbe("docker.io", Optional.empty(), false))))
                .isEmpty();
        assertThat(findings(pod, List.of(new MirrorProbe("docker.io", Optional.of("not trusted"), false))))
                .contains("PROBLEM", "not trusted");
    }

    @Test
    void aGeneratedFileThatIsOutOfDateIsAProblem() throws IOException {
        String pod = "hosts-directory = \"" + root.resolve("hosts") + "\"";
        write("");
        Path certificate = put("hosts/_default/ca.crt", "");
        assertThat(findings(pod, List.of())).contains("PROBLEM", "hides");
        write("");
        assertThat(findings(pod, List.of())).isEmpty();
        Files.delete(certificate);
        assertThat(findings(pod, List.of())).contains("PROBLEM", "ca.crt, which does not exist");
    }

    @Test
    void aBypassIsOnlyANoteOnceAnotherRuntimeUsesTheMirror() throws IOException {
        for (String program : List.of("dockerd", "containerd", "podman")) {
            put("usr/bin/" + program, "");
        }
        assertThat(findings()).hasLineCount(2).contains("PROBLEM Docker bypasses", "PROBLEM podman");
        put("etc/docker/daemon.json", "{\"registry-mirrors\": [\"http://localhost:5000\"]}");
        assertThat(findings()).contains("names banyan.mirror.port");
        put("etc/docker/daemon.json", "{\"registry-mirrors\": [\"http://localhost:5001/\"]}");
        assertThat(findings()).hasLineCount(1).startsWith("note podman");
        put(
                "etc/containers/registries.conf",
                "[[registry]]\nlocation = 'docker.io'\n[[registry.mirror]]\nlocation = '127.0.0.1:5001'");
        assertThat(findings()).isEmpty();
    }

    @Test
    void aContentStoreWithoutLayersIsReported() throws IOException {
        String store = "content-store = \"" + root.resolve("store") + "\"";
        String config = "[plugins.cri.registry]\nconfig_path = '/hosts'\n";
        put("etc/containerd/config.toml", config + "[plugins.cri.containerd]\ndiscard_unpacked_layers = true");
        write("");
        assertThat(findings(store, List.of())).contains("missing, empty or unreadable", "discard_unpacked_layers");

        put("etc/containerd/config.toml", config);
        put("store/blobs/sha256/layer", "x");
        assertThat(findings(store, List.of())).isEmpty();
    }

    @Test
    void settingsThatTheNodeLacksOrContainerdRejectsAreNamed() throws IOException {
        put("etc/containerd/config.toml", "[plugins.cri.registry]\nconfig_path = '/hosts'");
        Path file = put(
                "hosts/docker.io/hosts.toml", "skip_verify = true\nca = '/ca.pem'\nheader.cookie = 'secret'\n[host]");
        write("");
        assertThat(findings())
                .contains("skip_verify", "hosts-directory", "cookie")
                .doesNotContain("secret", "PROBLEM");
        Files.writeString(file, Files.readString(file).replace("true", "'yes'"));
        assertThat(findings()).contains("PROBLEM", "containerd ignores the file");
        Files.writeString(file, "server = 'https://cache.test'");
        assertThat(findings()).contains("PROBLEM", "docker.io=https://cache.test");
    }

    @Test
    void anImportOfContainerd1ReplacesTheWholeCriSection() throws IOException {
        write("");
        String registry =
                "imports = ['runtime.toml']\n[plugins.'io.containerd.grpc.v1.cri'.registry]\nconfig_path = '/hosts'";
        put(
                "etc/containerd/runtime.toml",
                "[plugins.'io.containerd.grpc.v1.cri'.containerd]\ndefault_runtime_name = 'gpu'");

        put("etc/containerd/config.toml", "version = 2\n" + registry);
        assertThat(RuntimeSurvey.warningIfUnused(root.resolve("hosts"), root).orElseThrow())
                .endsWith("not set");
        put("etc/containerd/config.toml", "version = 3\n" + registry);
        assertThat(RuntimeSurvey.warningIfUnused(root.resolve("hosts"), root)).isEmpty();
    }

    @Test
    void aDirectoryThatContainerdDoesNotReadIsNamed() throws IOException {
        write("");
        Path hosts = root.resolve("hosts");
        assertThat(RuntimeSurvey.warningIfUnused(hosts, root)).isEmpty();
        put("etc/containerd/config.toml", "version = 2");
        assertThat(RuntimeSurvey.warningIfUnused(hosts, root).orElseThrow()).endsWith("not set");
        put("etc/containerd/config.toml", "[plugins.cri.registry]\nconfig_path = '/hosts/'");
        assertThat(RuntimeSurvey.warningIfUnused(hosts, root)).isEmpty();
    }

    @Test
    void aPortThatNeverRespondsIsAProblem() throws IOException {
        try (ServerSocket paused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(MirrorCheck.checkResponsive(paused.getLocalPort(), 1)
                            .orElseThrow()
                            .text())
                    .contains("pulls hang");
        }
    }
}
