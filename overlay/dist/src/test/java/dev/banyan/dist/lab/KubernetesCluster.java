package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Repository;
import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Three kubelets in three zones, each with its own containerd, and two registries with a private CA. The first machine runs the control plane. */
final class KubernetesCluster {
    static final String REGISTRY = "registry.example.com";

    /** Needs the user {@code lab} with the password {@code secret}. */
    static final String PRIVATE_REGISTRY = REGISTRY + ":5443";

    private static final int SIZE = 3;

    final List<Machine> workers = new ArrayList<>();

    /** Has kubectl, helm and podman, and {@code conf/kubernetes} in its working directory. */
    final Machine control;

    private final Lab lab;

    /** Builds Banyan's image from the packages, and starts the cluster. */
    KubernetesCluster(Lab lab) throws IOException {
        this.lab = lab;
        assertThat(Path.of("/sys/fs/cgroup/memory")).as("cgroup v1").isDirectory();
        for (int i = 1; i <= SIZE; i++) {
            workers.add(lab.boot("worker-" + i, "kubernetes"));
        }
        control = workers.get(0);
        share("cp -r --parents conf/kubernetes \"$SHARE\" && cp overlay/dist/src/test/lab/kubernetes \"$SHARE\"");
        control.run("ln -s /share/conf .");
        for (String step : List.of("credentials", "registries", "images " + BuildVersion.get(), "api_server")) {
            control.run("/share/kubernetes " + step);
        }
        control.awaitSuccess("kubectl get --raw /readyz");
        control.run("/share/kubernetes controllers");
        for (int i = 1; i <= SIZE; i++) {
            Machine worker = workers.get(i - 1);
            worker.run("/share/kubernetes worker " + i + " " + SIZE);
            worker.awaitSuccess("ctr version");
            worker.run("/share/kubernetes start_kubelet " + i);
        }
        workers.forEach(worker -> control.awaitSuccess("kubectl wait --for=condition=Ready node/" + worker.name));
        control.awaitSuccess("kubectl get serviceaccount default");
    }

    /** Runs a script in the checkout, which copies files to {@code $SHARE}. */
    void share(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-euo", "pipefail", "-c", script)
                .directory(Repository.ROOT.toFile())
                .redirectErrorStream(true);
        builder.environment().put("SHARE", lab.share.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    /** Runs kubectl in the namespace {@code banyan}. */
    String kubectl(String arguments) {
        return control.run("kubectl -n banyan " + arguments);
    }

    /**
     * Deletes pods or volume claims, and waits until none is terminating. The wait of {@code kubectl delete} can hang
     * if a StatefulSet recreates a pod with the same name.
     */
    void delete(String arguments) {
        kubectl("delete --wait=false " + arguments);
        control.awaitSuccess(
                "kubectl -n banyan get pods,pvc -o json | jq -en 'input | all(.items[]; .metadata.deletionTimestamp == null)'");
    }

    /** Pushes an image whose one layer contains busybox and the output of a command. Returns the size of that layer in bytes. */
    long push(String image, String data) {
        return Long.parseLong(
                control.run("""
                set -eo pipefail; cd "$(mktemp -d)"; cp /bin/busybox .; { %s; } >data
                export PODMAN_IGNORE_CGROUPSV1_WARNING=1
                tar c . | podman import -q -c 'ENTRYPOINT ["/busybox","sleep","1000000"]' - %s >/dev/null
                podman push -q --creds lab:secret %2$s
                curl -fsS -u lab:secret -H 'Accept: application/vnd.oci.image.manifest.v1+json' https://%s | jq '.layers[0].size'
                """.formatted(data, image, image.replaceFirst("/(.*):", "/v2/$1/manifests/"))));
    }

    /** Creates or updates a DaemonSet, and waits until it runs the image on all machines. */
    void runEverywhere(String name, String image) {
        control.run("""
                kubectl apply -f - <<END && kubectl rollout status daemonset/%1$s --timeout 3m
                apiVersion: apps/v1
                kind: DaemonSet
                metadata: {name: %1$s}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  updateStrategy: {rollingUpdate: {maxUnavailable: 100%%}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec: {terminationGracePeriodSeconds: 0, containers: [{name: main, image: "%2$s"}]}
                END
                """.formatted(name, image));
    }

    /** The bytes of blobs that the registries have sent for a repository, from their access logs. */
    long sentBytes(String repository) {
        return Long.parseLong(control.run("awk '$6 == \"\\\"GET\" && index($7, \"/v2/" + repository
                + "/blobs/\") == 1 { sum += $10 } END { printf \"%d\", sum }' /var/log/registry-*.log"));
    }

    /** The sum of the edge nodes' metrics whose lines match a regular expression. */
    long metric(String pattern) {
        return workers.stream()
                .flatMap(worker -> worker.run("curl -fsS " + worker.address + ":7380/metrics")
                        .lines())
                .filter(line -> line.matches(pattern + ".*"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /** The logs of all current containers in the namespace {@code banyan}. */
    String logs() {
        return control.attempt(
                        "kubectl -n banyan logs -l controller-revision-hash --all-containers --prefix --tail -1 --ignore-errors")
                .text();
    }

    /** The state of the cluster, for the report of a failure. */
    String describe() {
        return control.attempt("kubectl get pods -A -o wide; kubectl get events -A --field-selector type=Warning")
                        .text()
                + logs();
    }
}
