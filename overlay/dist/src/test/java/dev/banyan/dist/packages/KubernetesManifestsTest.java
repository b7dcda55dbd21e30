package dev.banyan.dist.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.typesafe.config.Config;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Repository;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What conf/kubernetes/banyan.yaml says in several places is the same, and right for a node. */
class KubernetesManifestsTest {
    private static final Path DIRECTORY = Repository.ROOT.resolve("conf/kubernetes");

    @TempDir
    Path directory;

    private final Map<String, JsonNode> manifests = new TreeMap<>();

    @BeforeEach
    void read() throws IOException {
        YAMLMapper yaml = new YAMLMapper();
        yaml.readerFor(JsonNode.class)
                .<JsonNode>readValues(Files.readString(DIRECTORY.resolve("banyan.yaml")))
                .forEachRemaining(
                        manifest -> manifests.put(manifest.path("kind").asText(), manifest));
    }

    /** As a pod of the DaemonSet has them. */
    private OverlaySettings settings() throws IOException {
        String text = manifests.get("ConfigMap").at("/data/node.conf").asText();
        assertThat(text).contains("${?BANYAN_NAME}", "${?BANYAN_ADDRESS}");
        Path file = Files.writeString(
                directory.resolve("node.conf"),
                text.replace("${?BANYAN_NAME}", "machine-1").replace("${?BANYAN_ADDRESS}", "\"192.0.2.7\""));
        return NodeConfig.load(file, List.of("banyan.state-directory=" + directory.resolve("state")));
    }

    @Test
    void podsStartOnceTheOperatorHasDecidedAboutSecurity() throws IOException {
        OverlaySettings settings = settings();

        assertThatThrownBy(() -> ServerSettings.validate(settings)).hasMessageContaining("banyan.security.insecure");
        ServerSettings.validate(settings.with("banyan.security.insecure", true));

        OverlaySettings edge = settings.with("banyan.role", "edge");
        assertThatThrownBy(() -> ServerSettings.validate(edge)).hasMessageContaining("banyan.security.insecure");
        ServerSettings.validate(edge.with("banyan.security.insecure", true));
    }

    @Test
    void portsOfPodsAndServiceAreThoseOfTheSettings() throws IOException {
        Config banyan = settings().config().getConfig("banyan");
        Map<String, Integer> expected = Map.of(
                "control", banyan.getInt("control.port"),
                "link", banyan.getInt("link.port"),
                "admin", banyan.getInt("admin.port"),
                "mirror", banyan.getInt("mirror.port"));

        Map<String, Integer> ofAnEdge = new TreeMap<>(expected);
        ofAnEdge.remove("control");

        assertThat(ports(container("DaemonSet").path("ports"), "containerPort")).isEqualTo(ofAnEdge);
        assertThat(expected).containsAllEntriesOf(ports(container("StatefulSet").path("ports"), "containerPort"));
        assertThat(expected).containsAllEntriesOf(ports(manifests.get("Service").at("/spec/ports"), "port"));
        assertThat(banyan.getString("admin.host"))
                .isEqualTo(container("DaemonSet")
                        .at("/readinessProbe/httpGet/host")
                        .asText());
    }

    @Test
    void theSeedsAreThePodsOfTheStatefulSet() throws IOException {
        JsonNode seeds = manifests.get("StatefulSet").path("spec");
        String service = manifests.get("Service").at("/metadata/name").asText();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < seeds.path("replicas").asInt(); i++) {
            names.add(manifests.get("StatefulSet").at("/metadata/name").asText() + "-" + i + "." + service + ":7350");
        }

        assertThat(settings().config().getStringList("banyan.seed-nodes")).isEqualTo(names);
        assertThat(settings().config().getStringList("banyan.edge-seeds"))
                .isEqualTo(names.stream()
                        .map(name -> name.replace(":7350", ":7360"))
                        .toList());
        assertThat(container("DaemonSet").path("command").toString()).contains("--role edge");
        assertThat(seeds.path("serviceName").asText()).isEqualTo(service);
        assertThat(container("StatefulSet").at("/env/1/value").asText()).isEqualTo("$(BANYAN_NAME)." + service);
        assertThat(manifests.get("Service").at("/spec/selector")).isEqualTo(seeds.at("/template/metadata/labels"));
    }

    @Test
    void podsOfEachKindAreThoseThatItSelects() {
        assertThat(List.of("DaemonSet", "StatefulSet"))
                .allSatisfy(kind -> assertThat(manifests.get(kind).at("/spec/selector/matchLabels"))
                        .isEqualTo(manifests.get(kind).at("/spec/template/metadata/labels")));
    }

    @Test
    void theImageReadsTheConfigurationWhereItIsMounted() throws IOException {
        String image = Files.readString(DIRECTORY.resolve("Containerfile"));

        assertThat(image).contains("\"/etc/banyan/node.conf\"]");
        assertThat(List.of("DaemonSet", "StatefulSet"))
                .allSatisfy(kind -> assertThat(
                                container(kind).at("/volumeMounts/0/mountPath").asText())
                        .isEqualTo("/etc/banyan"));
        assertThat(container("DaemonSet").path("command").toString()).contains("/etc/banyan/node.conf");
    }

    private JsonNode container(String kind) {
        return manifests.get(kind).at("/spec/template/spec/containers/0");
    }

    private static Map<String, Integer> ports(JsonNode ports, String field) {
        Map<String, Integer> byName = new TreeMap<>();
        ports.forEach(
                port -> byName.put(port.path("name").asText(), port.path(field).asInt()));
        return byName;
    }
}
