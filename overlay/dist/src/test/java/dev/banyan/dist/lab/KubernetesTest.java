package dev.banyan.dist.lab;

import static dev.banyan.dist.lab.KubernetesCluster.PRIVATE_REGISTRY;
import static dev.banyan.dist.lab.KubernetesCluster.REGISTRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.dist.processes.Release;
import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The life of an installation on three real kubelets. Each test continues from the state that the previous one has left. */
@Tag("kubernetes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesTest {
    private static final String HOST_FILES = "cd /etc/containerd/certs.d && find . | sort && cat */*";
    private static final String CORE = "-l app.kubernetes.io/component=core";
    private static final String CA = "exec banyan-core-0 -- cat /var/lib/banyan/state/issuer/ca.pem";

    private static Lab lab;
    private static KubernetesCluster cluster;
    private static Machine control;
    private static String hostFiles;
    private static int images;

    @RegisterExtension
    final AfterTestExecutionCallback report = context -> context.getExecutionException()
            .ifPresent(failure -> System.out.println(failure + "\n" + cluster.describe()));

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        lab = new Lab(directory);
        cluster = new KubernetesCluster(lab);
        control = cluster.control;
        hostFiles = control.run(HOST_FILES);
    }

    @AfterAll
    static void stop() throws IOException {
        lab.close();
    }

    @Test
    @Order(1)
    void theGuidesCommandInstallsAWholeCluster() throws IOException {
        control.run(install());

        assertThat(members()).containsPattern("worker-2 +edge .*zone-2");
        assertOneCluster(3);
        assertThat(cluster.logs()).doesNotContain("banyan init", "MaxDirectMemorySize", "banyan1.");
        for (String account : List.of("banyan", "banyan-core")) {
            assertThat(List.of(
                            "list secrets",
                            "create secrets",
                            "get secret/other",
                            "get secret/banyan-edge-join -n default"))
                    .noneMatch(action -> may(account, action));
        }
        assertThat(may("banyan", "get secret/banyan-edge-join")).isTrue();
        assertThat(may("banyan", "get secret/banyan-core-join")).isFalse();
        assertThat(may("banyan", "update secret/banyan-edge-join")).isFalse();
        assertThat(cluster.kubectl("get pdb banyan-core -o jsonpath={.status.disruptionsAllowed}"))
                .isEqualTo("1");
    }

    @Test
    @Order(2)
    void anImageLeavesTheRegistryOnceAndItsRebuildArrivesAsAPatch() {
        long size = cluster.push(REGISTRY + "/shop:1", "head -c 20M /dev/urandom | base64 | tee /root/libraries");
        cluster.runEverywhere("shop", REGISTRY + "/shop:1");
        long first = cluster.sentBytes("shop");

        cluster.push(REGISTRY + "/shop:2", "head -c 50K /dev/urandom; cat /root/libraries");
        cluster.runEverywhere("shop", REGISTRY + "/shop:2");
        long second = cluster.sentBytes("shop") - first;
        long saved = cluster.metric("banyan_transfer_saved_bytes_total.*patch");

        System.out.printf(
                "layer: %d bytes; from the registry: %d and %d; saved by patches: %d%n", size, first, second, saved);
        assertThat(List.of(first, second)).allSatisfy(sent -> assertThat(sent).isBetween(size, size * 11 / 10));
        assertThat(saved).as("on the two machines that do not download").isGreaterThan(2 * size * 9 / 10);
        cluster.kubectl("exec ds/banyan-edge -- banyan doctor");
    }

    @Test
    @Order(3)
    void aNeighboursPrivateImageNeedsThePullSecret() {
        String repository = PRIVATE_REGISTRY + "/payroll";
        long size = cluster.push(repository + ":1", "head -c 5M /dev/urandom");
        control.run(
                "kubectl create secret docker-registry pull --docker-username lab --docker-password secret --docker-server "
                        + PRIVATE_REGISTRY);
        runPod("entitled", "worker-1", repository + ":1", true);
        String byDigest = control.run("kubectl get pod entitled -o jsonpath={.status.containerStatuses[0].imageID}");

        runPod("by-tag", "worker-2", repository + ":1", false);
        runPod("by-digest", "worker-2", byDigest, false);
        String layer = control.run("basename $(dirname $(find /data/registry-5443 -name data -size " + size + "c))");
        assertThat(cluster.workers)
                .allSatisfy(worker -> assertThat(worker.run(
                                "curl -s -o /dev/null -w '%{http_code}' '127.0.0.1:5000/v2/payroll/blobs/sha256:"
                                        + layer + "?ns=" + PRIVATE_REGISTRY + "'"))
                        .isEqualTo("401"));
        control.run("kubectl delete pod by-tag by-digest");

        runPod("neighbour", "worker-2", repository + ":1", true);
        assertThat(cluster.sentBytes("payroll")).isBetween(size, size * 11 / 10);
    }

    @Test
    @Order(4)
    void rollingRestartsOfTheCoreDisturbNeitherPullsNorTopics() {
        List<String> subscribers = List.of("worker-2", "worker-3");
        for (String machine : subscribers) {
            cluster.kubectl(
                    "exec " + edgePod(machine) + " -- banyan subscribe ticks >" + machine + " 2>" + machine + ".err &");
        }
        cluster.kubectl("exec " + edgePod("worker-1") + " -- banyan publish --min-members 2 --timeout 3m ticks 0");
        control.run(
                "{ for i in $(seq 100000); do [ ! -e stop ] || break; echo $i; sleep 0.1; done | tee published | kubectl -n banyan exec -i "
                        + edgePod("worker-1")
                        + " -- banyan publish ticks; echo $? >published.exit; } >published.log 2>&1 &");

        for (int round = 0; round < 3; round++) {
            cluster.kubectl("rollout restart statefulset/banyan-core");
            CompletableFuture<String> rollout = CompletableFuture.supplyAsync(
                    () -> cluster.kubectl("rollout status statefulset/banyan-core --timeout 10m"));
            while (!rollout.isDone()) {
                pullNewImage();
            }
            rollout.join();
            assertOneCluster(3);
            assertThat(cluster.logs()).doesNotContain("another partition");
        }

        control.run("touch stop");
        control.awaitSuccess("test -s published.exit");
        assertThat(control.run("cat published.exit"))
                .as(control.run("cat published.log"))
                .isEqualTo("0");
        subscribers.forEach(machine ->
                control.awaitSuccess("cat " + machine + ".err; { echo 0; cat published; } | cmp - " + machine));
        assertThat(control.run("kubectl get events --field-selector reason=Failed"))
                .doesNotContain("pod/fresh");
        System.out.printf("%s messages and %d images during the restarts%n", control.run("wc -l <published"), images);
    }

    @Test
    @Order(5)
    void theClusterFormsAgainAfterTheLossOfAllCorePods() {
        cluster.delete("pods " + CORE);
        pullNewImage();
        awaitOneCluster(3);
    }

    @Test
    @Order(6)
    void anIssuerWithoutItsVolumeWaitsForTheBackup() throws IOException {
        String ca = cluster.kubectl(CA);
        control.run(guide("ca backup"));

        cluster.delete("pvc/data-banyan-core-0 pod/banyan-core-0");
        control.awaitSuccess("kubectl -n banyan logs banyan-core-0 -c prepare | grep 'banyan ca restore'");
        control.run(guide("ca restore"));

        awaitOneCluster(3);
        assertThat(cluster.kubectl(CA)).isEqualTo(ca);
    }

    @Test
    @Order(7)
    void uninstallationRestoresTheHosts() {
        control.run("test -d /var/lib/banyan/state/content");

        control.run("helm uninstall banyan -n banyan --wait");

        assertHostsUntouched();
        cluster.workers.forEach(worker -> worker.run("test ! -e /var/lib/banyan/state/content"));
        control.awaitSuccess(
                "! kubectl get all,secrets,serviceaccounts,roles,rolebindings,clusterroles,pdb -A -o name | grep banyan");
        assertThat(pullNewImage()).isGreaterThan(2.9);
    }

    @Test
    @Order(8)
    void hostsOfADeletedClusterJoinTheNewOne() throws IOException {
        control.run("kubectl delete namespace banyan");

        control.run(install() + " --set core.replicas=1");

        assertOneCluster(1);
        assertThat(pullNewImage()).isLessThan(1.1);
    }

    @Test
    @Order(9)
    void anUpgradeOfTheReleasedChartKeepsTheClusterAndLeavesTheHostsAlone() throws IOException {
        removeEverything();
        installRelease();
        awaitOneCluster(2);
        String identities =
                "cat /var/lib/banyan/state/identity/certificate.pem; kubectl -n banyan exec banyan-core-0 -c banyan -- ls /var/lib/banyan/state/issuer/tokens";
        String before = control.run(identities);
        control.run("head -c 1M /dev/urandom >/share/kept");
        cluster.kubectl("exec -i banyan-core-0 -c banyan -- banyan send - --name kept </share/kept");

        control.run(GuideText.block("upgrade", "helm upgrade"));

        awaitOneCluster(2);
        assertThat(control.run(identities)).isEqualTo(before);
        cluster.workers.forEach(worker -> worker.run("cmp /share/kept /var/lib/banyan/received/kept"));
        cluster.kubectl("exec banyan-core-1 -c banyan -- cat /var/lib/banyan/received/kept | cmp /share/kept");
        assertThat(cluster.kubectl("exec ds/banyan-edge -- banyan version")).contains("banyan " + BuildVersion.get());
        assertHostsUntouched();
        assertThat(control.run("helm get hooks banyan -n banyan")).contains("banyan-cleanup");
    }

    @Test
    @Order(10)
    void thePlainManifestStaysOneClusterDuringARollingRestart() {
        removeEverything();
        control.run("sed 's/insecure = off/insecure = on/' conf/kubernetes/banyan.yaml | kubectl apply -f -");
        cluster.kubectl("rollout status statefulset/banyan-seed daemonset/banyan --timeout 10m");

        cluster.kubectl("rollout restart statefulset/banyan-seed");
        cluster.kubectl("rollout status statefulset/banyan-seed --timeout 10m");

        assertThat(cluster.kubectl("exec ds/banyan -- banyan member list"))
                .contains("banyan-seed-0", "banyan-seed-1", "banyan-seed-2");
        assertThat(cluster.logs()).doesNotContain("another partition");
    }

    /** The release has its own tag, because the kubelets cache images. */
    private static void installRelease() throws IOException {
        cluster.share(
                "git archive --prefix %1$s/ %1$s conf/kubernetes/chart | tar x -C \"$SHARE\"; cp -rL '%2$s' \"$SHARE/%1$s\""
                        .formatted(Release.COMMIT, Release.lib()));
        control.run("""
                podman build --network host --pull=never -t %1$s/banyan:%3$s -f - /share/%3$s <<END && podman push -q %1$s/banyan:%3$s
                FROM %1$s/banyan:%2$s
                RUN rm -r /opt/banyan-%2$s/lib /opt/banyan-%2$s/build
                COPY lib /opt/banyan-%2$s/lib
                END
                """.formatted(REGISTRY, BuildVersion.get(), Release.COMMIT));
        String install =
                "helm install banyan /share/%1$s/conf/kubernetes/chart -n banyan --create-namespace --set core.replicas=2,image.tag=%1$s,image.repository=%2$s/banyan"
                        .formatted(Release.COMMIT, REGISTRY);
        control.run(install + " --wait");
    }

    /** The code block of the guide that contains a text. */
    private static String guide(String text) throws IOException {
        return GuideText.block("kubernetes", text).strip();
    }

    private static String install() throws IOException {
        return guide("helm install").replace("docker.io", PRIVATE_REGISTRY);
    }

    private static void removeEverything() {
        control.run(
                "helm uninstall banyan -n banyan --no-hooks --ignore-not-found && kubectl delete namespace banyan --ignore-not-found");
        cluster.workers.forEach(worker -> worker.run("rm -rf /var/lib/banyan"));
    }

    private static boolean may(String account, String action) {
        return control.attempt("kubectl -n banyan auth can-i --as system:serviceaccount:banyan:" + account + " "
                                + action)
                        .exitCode()
                == 0;
    }

    private static String edgePod(String machine) {
        return cluster.kubectl(
                "get pod -o name -l app.kubernetes.io/component=edge --field-selector spec.nodeName=" + machine);
    }

    private static String members() {
        return cluster.kubectl("exec ds/banyan-edge -- banyan member list");
    }

    private static void assertOneCluster(int cores) {
        assertThat(cluster.kubectl("get pods --no-headers").lines())
                .hasSize(cores + 3)
                .allMatch(pod -> pod.matches(".* 1/1 +Running +0 .*"));
        assertThat(members().lines().filter(line -> line.matches("(worker|banyan-core)-\\d .*")))
                .hasSize(cores + 3);
    }

    private static void awaitOneCluster(int cores) {
        await().pollInterval(Duration.ofSeconds(3)).untilAsserted(() -> assertOneCluster(cores));
    }

    private static void assertHostsUntouched() {
        assertThat(cluster.workers)
                .allSatisfy(worker -> assertThat(worker.run(HOST_FILES)).isEqualTo(hostFiles));
    }

    /** Runs a new image on all machines, and returns how many copies the registry has sent. */
    private static double pullNewImage() {
        String repository = "fresh-" + ++images;
        long size = cluster.push(REGISTRY + "/" + repository + ":1", "head -c 2M /dev/urandom");
        cluster.runEverywhere("fresh", REGISTRY + "/" + repository + ":1");
        return (double) cluster.sentBytes(repository) / size;
    }

    /** Waits until the pod runs or, without the pull secret, until its pull has failed. */
    private static void runPod(String name, String machine, String image, boolean hasSecret) {
        control.run(
                "kubectl run %s --image %s --overrides '{\"spec\": {\"nodeName\": \"%s\", \"imagePullSecrets\": [%s]}}'"
                        .formatted(name, image, machine, hasSecret ? "{\"name\": \"pull\"}" : ""));
        control.awaitSuccess("kubectl get pod " + name + " | grep " + (hasSecret ? "Running" : "ImagePull"));
    }
}
