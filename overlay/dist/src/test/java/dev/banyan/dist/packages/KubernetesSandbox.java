package dev.banyan.dist.packages;

import static dev.banyan.overlay.Patience.RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.server.CommandProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A real API server with etcd, in a network namespace of its own. There is no kubelet: this class runs the containers of a pod as processes, with the
 * pod's commands, environment, user and volumes, in a root directory that stands in for the image.
 */
final class KubernetesSandbox implements AutoCloseable {
    static final String NAMESPACE = "banyan";
    private static final String API = "10.77.0.1";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final Process hub;
    private int lastAddress = 1;

    /** What a command has printed. */
    record Result(int exitCode, String text) {
        String output() {
            assertThat(exitCode).as(text).isZero();
            return text;
        }
    }

    static boolean isPossible() {
        return "root".equals(System.getProperty("user.name"))
                && Stream.of("helm", "kubectl", "kube-apiserver", "etcd", "ip", "unshare", "nsenter", "chroot")
                        .allMatch(tool -> Stream.of(System.getenv("PATH").split(":", -1))
                                .anyMatch(path -> Files.isExecutable(Path.of(path, tool))));
    }

    KubernetesSandbox(Path directory) throws Exception {
        this.directory = directory;
        this.hub = newNetwork();
    }

    /** Starts the API server, and builds the image for pods. */
    void start() throws Exception {
        startApiServer();
        buildImage();
    }

    void startApiServer() throws Exception {
        shell(hub, "ip link add br0 type bridge && ip address add " + API + "/24 dev br0 && ip link set br0 up")
                .output();

        SecretFiles.write(SecretFiles.Content.of(
                directory.resolve("accounts.key"),
                KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate()));
        Files.writeString(directory.resolve("users.csv"), "secret,admin,1,system:masters\n");
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                {"apiVersion": "v1", "kind": "Config", "current-context": "c",
                 "clusters": [{"name": "c", "cluster": {"server": "https://%s:6443", "certificate-authority": "api/apiserver.crt"}}],
                 "users": [{"name": "u", "user": {"token": "secret"}}],
                 "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u", "namespace": "%s"}}]}
                """.formatted(API, NAMESPACE));
        background(in(hub, "sh", "-c", "exec etcd --data-dir etcd --unsafe-no-fsync"), "etcd");
        background(
                in(
                        hub,
                        "sh",
                        "-c",
                        "exec kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir api --bind-address " + API
                                + " --advertise-address " + API
                                + " --token-auth-file users.csv --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24"
                                + " --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer https://kubernetes.default.svc"),
                "api");
        await().pollInterval(Duration.ofSeconds(1))
                .until(() -> shell("kubectl get --raw /readyz").exitCode() == 0);
    }

    /** As in the Containerfile, commands use /etc/banyan/node.conf. */
    private void buildImage() throws IOException, InterruptedException {
        Path image = Files.createDirectories(directory.resolve("image/lib")).getParent();
        List<String> classPath = new ArrayList<>();
        for (String entry : CommandProcess.THIS_BUILD.split(File.pathSeparator, -1)) {
            if (Files.exists(Path.of(entry)) && !entry.contains("test-classes") && !entry.endsWith("-tests.jar")) {
                String copy = "lib/" + classPath.size() + "-" + Path.of(entry).getFileName();
                run(new ProcessBuilder("cp", "-rL", entry, image.resolve(copy).toString()))
                        .output();
                classPath.add("/opt/" + copy);
            }
        }
        List<String> java = CommandProcess.of().command();
        Files.writeString(
                image.resolve("banyan"),
                "#!/bin/sh\nexec " + String.join(" ", java.subList(0, java.indexOf("-cp")))
                        + " -Dbanyan.node=/etc/banyan/node.conf -cp " + String.join(":", classPath) + " "
                        + java.get(java.size() - 1) + " \"$@\"\n");
        shell("chmod -R a+rX image && chmod a+x image/banyan").output();
    }

    /** The namespace lasts as long as the process, which ends with this JVM at the latest. */
    private Process newNetwork() throws IOException {
        Process holder =
                new ProcessBuilder("unshare", "--net", "sh", "-c", "ip link set lo up && echo && exec cat").start();
        processes.add(holder);
        assertThat(holder.getInputStream().read()).as("a network namespace").isEqualTo('\n');
        return holder;
    }

    private ProcessBuilder in(Process network, String... command) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of("nsenter", "--net", "--target", "" + network.pid()), Stream.of(command))
                        .toList());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment()
                .putAll(Map.of("KUBECONFIG", directory.resolve("kubeconfig").toString(), "HOME", directory.toString()));
        return builder.directory(directory.toFile());
    }

    /** Runs a script in the API server's network, with kubectl and helm pointing to it. */
    Result shell(String script) throws IOException, InterruptedException {
        return shell(hub, script);
    }

    private Result shell(Process network, String script) throws IOException, InterruptedException {
        return run(in(network, "sh", "-c", script));
    }

    JsonNode json(String script) throws IOException, InterruptedException {
        return JSON.readTree(shell(script + " 2>/dev/null").output());
    }

    private Result run(ProcessBuilder builder) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "output", "");
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = process.waitFor(RUN.toSeconds(), TimeUnit.SECONDS);
        process.destroyForcibly();
        return new Result(ended ? process.exitValue() : -1, Files.readString(output));
    }

    private Process background(ProcessBuilder builder, String log) throws IOException {
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve(log + ".log").toFile())
                .start();
        processes.add(process);
        return process;
    }

    /** Writes the manifest of a pod as its controller would create it, and returns the file. */
    Path manifest(String workload, String pod, String machine) throws IOException, InterruptedException {
        JsonNode spec = json("kubectl get -o json " + workload).path("spec");
        ObjectNode manifest =
                ((ObjectNode) spec.path("template")).put("apiVersion", "v1").put("kind", "Pod");
        manifest.withObject("/metadata").put("name", pod);
        manifest.withObject("/spec").put("nodeName", machine);
        if (spec.has("serviceName")) {
            manifest.withObject("/spec").put("hostname", pod).set("subdomain", spec.get("serviceName"));
        }
        for (JsonNode claim : spec.path("volumeClaimTemplates")) {
            String name = claim.at("/metadata/name").asText();
            manifest.withArray("/spec/volumes")
                    .addObject()
                    .put("name", name)
                    .putObject("persistentVolumeClaim")
                    .put("claimName", name + "-" + pod);
        }
        return Files.writeString(directory.resolve(pod + ".json"), manifest.toString());
    }

    /** Creates a pod at the API server, and gives it a network and a DNS name. */
    Pod create(String workload, String name, String machine) throws IOException, InterruptedException {
        JsonNode spec = json("kubectl create -o json -f " + manifest(workload, name, machine))
                .path("spec");
        Pod pod = new Pod(name, spec, newNetwork(), "10.77.0." + ++lastAddress);
        String port = "pod" + lastAddress;
        shell("ip link add %s type veth peer name eth0 netns %d && ip link set %1$s master br0 up"
                        .formatted(port, pod.network.pid()))
                .output();
        shell(pod.network, "ip address add " + pod.address + "/24 dev eth0 && ip link set eth0 up")
                .output();
        if (spec.has("subdomain")) {
            Files.writeString(
                    directory.resolve("hosts"),
                    "%s %s.%s.%s.svc\n"
                            .formatted(pod.address, name, spec.path("subdomain").asText(), NAMESPACE),
                    StandardOpenOption.APPEND);
        }
        return pod;
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    /** A pod that the API server has accepted. */
    final class Pod {
        final String address;
        private final String name;
        private final JsonNode spec;
        private final Process network;
        private Process main;

        private Pod(String name, JsonNode spec, Process network, String address) {
            this.name = name;
            this.spec = spec;
            this.network = network;
            this.address = address;
        }

        Path volume(String volume) {
            return directory.resolve(name).resolve(volume);
        }

        /** Fills the volumes from the API server's current objects. */
        void syncVolumes() throws IOException, InterruptedException {
            for (JsonNode volume : spec.path("volumes")) {
                Path path = Files.createDirectories(volume(volume.path("name").asText()));
                if (volume.has("configMap")) {
                    for (Map.Entry<String, JsonNode> file : json("kubectl get -o json configmap "
                                    + volume.at("/configMap/name").asText())
                            .path("data")
                            .properties()) {
                        Files.writeString(
                                path.resolve(file.getKey()), file.getValue().asText());
                    }
                } else if (volume.has("secret")) {
                    for (Map.Entry<String, JsonNode> file : json("kubectl get -o json --ignore-not-found secret "
                                    + volume.at("/secret/secretName").asText())
                            .path("data")
                            .properties()) {
                        Files.write(
                                path.resolve(file.getKey()),
                                Base64.getDecoder().decode(file.getValue().asText()));
                    }
                } else if (volume.has("projected")) {
                    shell(
                                    "kubectl create token %s --bound-object-kind Pod --bound-object-name %s >%s/token && cp api/apiserver.crt %3$s/ca.crt"
                                            .formatted(
                                                    spec.path("serviceAccountName")
                                                            .asText(),
                                                    name,
                                                    path))
                            .output();
                }
                shell("chmod 777 " + path
                                + (volume.has("persistentVolumeClaim") || volume.has("hostPath")
                                        ? ""
                                        : " && chmod -R a+r " + path))
                        .output();
            }
        }

        /** Runs the init containers, and starts the main one. */
        void start() throws IOException, InterruptedException {
            syncVolumes();
            for (JsonNode init : spec.path("initContainers")) {
                run(container(
                                init,
                                init.path("command")
                                        .valueStream()
                                        .map(JsonNode::asText)
                                        .toList()))
                        .output();
            }
            restart();
        }

        /** Kills the main container, if it runs, and starts it. */
        void restart() throws IOException {
            if (main != null) {
                main.destroyForcibly().onExit().join();
            }
            JsonNode container = spec.at("/containers/0");
            main = background(
                    container(
                            container,
                            container
                                    .path("command")
                                    .valueStream()
                                    .map(JsonNode::asText)
                                    .toList()),
                    name);
        }

        void runPreStop() throws IOException, InterruptedException {
            JsonNode container = spec.at("/containers/0");
            run(container(
                            container,
                            container
                                    .at("/lifecycle/preStop/exec/command")
                                    .valueStream()
                                    .map(JsonNode::asText)
                                    .toList()))
                    .output();
        }

        Result exec(String script) throws IOException, InterruptedException {
            return run(container(spec.at("/containers/0"), List.of("sh", "-c", script)));
        }

        /** Requests a path on a named port from outside the pod, and returns the whole response. */
        String get(String port, String path) throws IOException, InterruptedException {
            int number = spec.at("/containers/0/ports")
                    .valueStream()
                    .filter(one -> one.path("name").asText().equals(port))
                    .findFirst()
                    .orElseThrow()
                    .path("containerPort")
                    .asInt();
            return run(in(
                            hub,
                            "bash",
                            "-c",
                            "exec 3<>/dev/tcp/%s/%d && printf 'GET %s HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3"
                                    .formatted(address, number, path)))
                    .text();
        }

        void awaitReady() {
            JsonNode probe = spec.at("/containers/0/readinessProbe/httpGet");
            await().pollInterval(Duration.ofMillis(500))
                    .failFast(() -> assertThat(main.isAlive())
                            .as(Files.readString(directory.resolve(name + ".log")))
                            .isTrue())
                    .until(() -> get(
                                    probe.path("port").asText(),
                                    probe.path("path").asText())
                            .contains(" 200 "));
        }

        private ProcessBuilder container(JsonNode container, List<String> command) throws IOException {
            Path root = Files.createDirectories(directory.resolve("root"));
            StringBuilder script = new StringBuilder("R=" + root + """

                    mount -t tmpfs -o mode=755 none $R
                    bind() { mkdir -p "$R$2" && mount --rbind "$1" "$R$2"; }
                    bind "$PWD/image" /opt
                    for d in /usr /bin /lib /lib64 /dev /proc /sys /etc/java* /etc/ssl /etc/alternatives "$0"; do [ ! -d "$d" ] || bind "$d" "$d"; done
                    touch $R/etc/hosts && mount --bind hosts $R/etc/hosts
                    """);
            for (JsonNode mount : container.path("volumeMounts")) {
                script.append("bind ")
                        .append(volume(mount.path("name").asText()))
                        .append(' ')
                        .append(mount.path("mountPath").asText())
                        .append('\n');
            }
            script.append("mount -o remount,ro $R\nexec chroot --userspec=%1$d:%1$d $R env -i \"$@\""
                    .formatted(spec.at("/securityContext/runAsUser").asInt()));
            List<String> words = new ArrayList<>(
                    List.of("unshare", "--mount", "sh", "-ec", script.toString(), System.getProperty("java.home")));
            environment(container).forEach((key, value) -> words.add(key + "=" + value));
            words.addAll(command);
            return in(network, words.toArray(String[]::new));
        }

        private Map<String, String> environment(JsonNode container) {
            Map<String, String> fields = Map.of(
                    "metadata.name",
                    name,
                    "spec.nodeName",
                    spec.path("nodeName").asText(),
                    "status.podIP",
                    address,
                    "status.hostIP",
                    address);
            Map<String, String> environment = new LinkedHashMap<>(Map.of(
                    "PATH", "/opt:/usr/bin:/bin", "KUBERNETES_SERVICE_HOST", API, "KUBERNETES_SERVICE_PORT", "6443"));
            for (JsonNode variable : container.path("env")) {
                String value = variable.has("value")
                        ? Pattern.compile("\\$\\((\\w+)\\)")
                                .matcher(variable.path("value").asText())
                                .replaceAll(reference -> environment.get(reference.group(1)))
                        : fields.get(
                                variable.at("/valueFrom/fieldRef/fieldPath").asText());
                environment.put(variable.path("name").asText(), value);
            }
            return environment;
        }
    }
}
