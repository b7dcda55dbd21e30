package dev.banyan.dist.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.banyan.overlay.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs root, helm, kubectl, kube-apiserver and etcd. */
@Tag("long")
class HelmChartTest {
    /** Installations that began with this chart have pull secrets that later charts, up to 0.3.0, inherit. */
    private static final String FIRST_CHART_COMMIT = "6bb74226";

    private static final Path CHART = Repository.ROOT.resolve("conf/kubernetes/chart");
    private static final String LEVEL = "pod-security.kubernetes.io/enforce";
    private static final String ZONE = "topology.kubernetes.io/zone";

    @TempDir
    Path directory;

    @Test
    @Tag("kubernetes")
    @Tag("extended")
    void anApiServerAcceptsTheChartAndItsPodsFormACluster() throws Exception {
        assumeTrue(KubernetesSandbox.isPossible());
        try (KubernetesSandbox kubernetes = new KubernetesSandbox(directory)) {
            kubernetes.start();
            kubernetes
                    .shell("kubectl create namespace banyan && kubectl label namespace banyan " + LEVEL + "=restricted")
                    .output();
            for (String machine : List.of("\"m1.example.com\", \"labels\": {\"" + ZONE + "\": \"zone-a\"}", "\"m2\"")) {
                kubernetes
                        .shell("echo '{\"apiVersion\": \"v1\", \"kind\": \"Node\", \"metadata\": {\"name\": " + machine
                                + "}}' | kubectl create -f -")
                        .output();
            }
            kubernetes
                    .shell("helm install banyan " + CHART
                            + " --set image.repository=banyan,core.replicas=2,containerd.configure=true")
                    .output();
            KubernetesSandbox.Pod issuer =
                    kubernetes.create("statefulset/banyan-core", "banyan-core-0", "m1.example.com");
            KubernetesSandbox.Pod core = kubernetes.create("statefulset/banyan-core", "banyan-core-1", "m2");
            assertThat(kubernetes
                            .shell("kubectl create -f "
                                    + kubernetes.manifest("daemonset/banyan-edge", "banyan-edge-x", "m2"))
                            .text())
                    .contains("violates PodSecurity");
            String declared = new YAMLMapper()
                    .readTree(CHART.resolve("Chart.yaml").toFile())
                    .path("annotations")
                    .path(LEVEL)
                    .asText();
            kubernetes
                    .shell("kubectl label --overwrite namespace banyan " + LEVEL + "=" + declared)
                    .output();
            KubernetesSandbox.Pod edge = kubernetes.create("daemonset/banyan-edge", "banyan-edge-x", "m1.example.com");
            Path foreign = Files.writeString(
                    Files.createDirectories(edge.volume("containerd").resolve("quay.io"))
                            .resolve("hosts.toml"),
                    "# the operator's");

            issuer.start();
            issuer.awaitReady();
            core.start();
            edge.start();
            core.awaitReady();
            edge.awaitReady();

            await().pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(
                            () -> assertThat(edge.exec("banyan member list").output())
                                    .containsPattern("banyan-core-0 +core .*zone-a")
                                    .containsPattern("banyan-core-1 +core")
                                    .containsPattern("m1.example.com +edge .*zone-a"));
            issuer.exec("echo hello >/tmp/greeting && banyan send /tmp/greeting")
                    .output();
            assertThat(List.of(core, edge))
                    .allSatisfy(pod -> assertThat(pod.volume("data").resolve("received/greeting"))
                            .hasContent("hello"));
            assertThat(edge.get("metrics", "/metrics")).contains("banyan_certificate_end_timestamp_seconds");
            assertThat(edge.get("metrics", "/v1/status")).contains(" 404 ");
            assertThat(edge.volume("containerd").resolve("docker.io/hosts.toml"))
                    .content()
                    .contains("http://127.0.0.1:5000");
            assertThat(foreign).content().contains("# the operator's");
            assertThat(kubernetes
                            .json("kubectl get -o json daemonset banyan-edge")
                            .findParents("mountPath"))
                    .filteredOn(mount -> mount.path("name").asText().equals("content"))
                    .singleElement()
                    .matches(mount -> mount.path("readOnly").asBoolean());
            edge.runPreStop();
            assertThat(foreign).hasContent("# the operator's");
            assertThat(edge.volume("containerd").resolve("docker.io")).doesNotExist();

            // A machine that has joined needs no token, and an upgrade keeps the Secrets.
            kubernetes.shell("helm upgrade banyan " + CHART + " --reuse-values").output();
            assertThat(kubernetes
                            .json("kubectl get -o json secret banyan-edge-join")
                            .at("/data/token")
                            .asText())
                    .isNotEmpty();
            assertThat(edge.volume("pod").resolve("join-token")).doesNotExist();
            // A host on which the set-up fails must not fail the installation.
            Files.createFile(edge.volume("containerd").resolve(".banyan-staging"));
            edge.restart();
            edge.awaitReady();
            assertThat(edge.volume("containerd").resolve("docker.io")).doesNotExist();
            kubernetes
                    .shell("kubectl apply --dry-run=server -f " + CHART.resolveSibling("banyan.yaml"))
                    .output();
        }
    }

    @Test
    void anUpgradeFromTheFirstChartKeepsThePullSecretsOfItsServiceAccount() throws Exception {
        assumeTrue(KubernetesSandbox.isPossible());
        try (KubernetesSandbox kubernetes = new KubernetesSandbox(directory)) {
            kubernetes.startApiServer();
            String patch = "kubectl patch serviceaccount %s -p '{\"imagePullSecrets\": [{\"name\": \"%s\"}]}'";
            String upgrade = "helm upgrade banyan " + CHART + " --reuse-values";
            kubernetes
                    .shell("git -c 'safe.directory=*' -C %s archive %s conf/kubernetes/chart | tar x"
                                    .formatted(Repository.ROOT, FIRST_CHART_COMMIT)
                            + " && helm install banyan conf/kubernetes/chart --create-namespace --set image.repository=banyan && "
                            + patch.formatted("banyan", "company"))
                    .output();

            for (int upgrades = 0; upgrades < 2; upgrades++) {
                kubernetes.shell(upgrade).output();

                assertThat(pullSecrets(kubernetes, "banyan")).containsExactly("company");
                assertThat(pullSecrets(kubernetes, "banyan-core")).containsExactly("company");
            }
            assertThat(kubernetes.shell("helm get hooks banyan").output())
                    .contains("imagePullSecrets: [{\"name\":\"company\"}]");

            kubernetes
                    .shell(patch.formatted("banyan-core", "own") + " && " + upgrade)
                    .output();

            assertThat(pullSecrets(kubernetes, "banyan-core")).containsExactly("own");
        }
    }

    private static List<String> pullSecrets(KubernetesSandbox kubernetes, String account) throws Exception {
        return kubernetes
                .json("kubectl get -o json serviceaccount " + account)
                .path("imagePullSecrets")
                .findValuesAsText("name");
    }

    @Test
    void theOperatorsValuesReachThePods() throws Exception {
        assumeTrue(KubernetesSandbox.isPossible());
        Files.writeString(directory.resolve("values.yaml"), """
                image: {repository: banyan}
                trust: {ca: "-----BEGIN CERTIFICATE-----", configMap: company-cas}
                proxy: {url: "http://proxy.example.com:3128", exclude: [a.example.com, 10.0.0.0/8]}
                javaOptions: -Xmx300m
                podLabels: {team: 7}
                extraEnv: [{name: TZ, value: UTC}]
                extraVolumes: [{name: extra, emptyDir: {}}]
                extraVolumeMounts: [{name: extra, mountPath: /extra}]
                core: &role {priorityClassName: high, affinity: {podAntiAffinity: {}}, nodeSelector: {pool: a}}
                edge: *role
                """);
        try (KubernetesSandbox kubernetes = new KubernetesSandbox(directory)) {
            String template = "helm template banyan " + CHART + " -f values.yaml";
            for (String role : List.of("core", "edge")) {
                JsonNode pod = new YAMLMapper()
                                .readerFor(JsonNode.class)
                                .<JsonNode>readValues(kubernetes
                                        .shell(template + " -s templates/" + role + ".yaml")
                                        .output())
                                .readAll()
                                .stream()
                                .map(manifest -> manifest.at("/spec/template"))
                                .filter(JsonNode::isObject)
                                .findFirst()
                                .orElseThrow();

                assertThat(pod.at("/metadata/labels/team").textValue()).isEqualTo("7");
                assertThat(pod.at("/spec/priorityClassName").asText()).isEqualTo("high");
                assertThat(pod.at("/spec/affinity").has("podAntiAffinity")).isTrue();
                assertThat(pod.at("/spec/nodeSelector").toString()).contains("pool", "amd64");
                assertThat(pod.at("/spec/containers/0/livenessProbe/httpGet/path")
                                .asText())
                        .isEqualTo("/live");
                assertThat(pod.at("/spec/volumes").toString()).contains("extra", "company-cas", "trusted.pem");
                assertThat(pod.at("/spec/containers/0/volumeMounts").findValuesAsText("name"))
                        .contains("extra", "trust")
                        .doesNotContain("api", "containerd");
                assertThat(pod.at("/spec/containers/0/env").findValuesAsText("value"))
                        .contains(
                                "UTC",
                                "-Xmx300m",
                                "http://proxy.example.com:3128",
                                "a.example.com,10.0.0.0/8",
                                "/var/run/banyan-trust");
            }
            assertThat(kubernetes.shell(template + " --set trust.ca=ca.crt").text())
                    .contains("--set-file trust.ca=FILE");
        }
    }
}
