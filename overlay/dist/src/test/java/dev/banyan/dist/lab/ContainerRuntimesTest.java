package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Docker and podman on two machines, with the set-up that their nodes print. Their only other route to Docker Hub is a company's mirror. */
@Tag("kubernetes")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ContainerRuntimesTest {
    private static final String COMPANY = "registry.example.com:5443";
    private static final long LAYER_BYTES = 8_000_000;
    private static final Pattern PRINTED_FILE = Pattern.compile("(?m)^# (/[^,\\s]+).*\\n((?:(?!#).*\\n)+)");

    private static Lab lab;
    private static Machine first;
    private static Machine second;
    private static List<Machine> both;
    private static String diagnosisBefore;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        lab = new Lab(directory);
        first = lab.boot("first", "runtimes");
        second = lab.boot("second", "runtimes");
        both = List.of(first, second);
        first.write(
                "registry.yml",
                "{version: 0.1, log: {level: error}, storage: {filesystem: {rootdirectory: /data/r}}, http: {addr: ':5443'}}");
        startDaemon(first, "registry", "docker-registry serve registry.yml");
        for (Machine machine : both) {
            configureCompanyMirror(machine);
            startNode(machine);
        }
        first.awaitSuccess("[[ $(banyan tree --json | grep -o '\"attached\":true' | wc -l) == 2 ]]");
        diagnosisBefore = second.attempt("banyan doctor").text();
        for (Machine machine : both) {
            Matcher file =
                    PRINTED_FILE.matcher(machine.run("banyan mirror setup docker && banyan mirror setup podman"));
            while (file.find()) {
                machine.write(file.group(1), file.group(2));
            }
            startDaemon(machine, "docker", "dockerd");
            machine.awaitSuccess("docker info || { cat docker.log; false; }");
        }
    }

    @AfterAll
    static void stop() throws IOException {
        lab.close();
    }

    private static void configureCompanyMirror(Machine machine) {
        machine.write("/etc/docker/daemon.json", """
                { "registry-mirrors": ["http://COMPANY"], "insecure-registries": ["COMPANY"], "bridge": "none", "iptables": false }
                """.replace("COMPANY", COMPANY));
        machine.write("/etc/containers/registries.conf", """
                [[registry]]
                location = "docker.io"
                mirror = [{ location = "%s", insecure = true }]
                """.formatted(COMPANY));
    }

    private static void startNode(Machine machine) {
        machine.run("dpkg -i /packages/banyan_*_all.deb");
        machine.run(
                machine.equals(first)
                        ? "banyan init --name first  --address 10.29.0.1"
                        : "banyan join --name second --address 10.29.0.2 $(</share/token)");
        machine.write("more.conf", """
                banyan.mirror { port = 5000, serve-public-tags = on, ports { "5001" = "docker.io=http://%s" } }
                banyan.deploy.from = [first]
                """.formatted(COMPANY));
        machine.run("cat more.conf >>/etc/banyan/node.conf");
        startDaemon(
                machine,
                "node",
                "setpriv --reuid banyan --regid banyan --clear-groups env -C / banyan node --config /etc/banyan/node.conf");
        machine.awaitSuccess("banyan member list || { cat node.log; false; }");
        if (machine.equals(first)) {
            machine.run("banyan token create -q >/share/token");
        }
    }

    private static void startDaemon(Machine machine, String name, String command) {
        machine.run("%s >>%s.log 2>&1 & echo $! >%2$s.pid".formatted(command, name));
    }

    /** Creates an image with one random layer on the first machine, and returns its ID. */
    private static String build(String runtime, String name) {
        first.run("head -c %d /dev/urandom >data && tar cf layer.tar data && %s import layer.tar %s"
                .formatted(LAYER_BYTES, runtime, name));
        return id(first, runtime, name);
    }

    /** Leaves the image in the registry only. */
    private static String publish(String name) {
        String id = build("docker", COMPANY + "/" + name);
        first.run("docker push %s && docker rmi %1$s".formatted(COMPANY + "/" + name));
        return id;
    }

    private static String id(Machine machine, String runtime, String name) {
        return machine.run(runtime + " image inspect --format '{{.Id}}' " + name + " 2>/dev/null")
                .replace("sha256:", "");
    }

    private static String pull(Machine machine, String runtime, String name) {
        machine.run(runtime + " pull " + name);
        return id(machine, runtime, name);
    }

    @Test
    void theDoctorFindsTheBypassUntilTheSetUp() {
        assertThat(diagnosisBefore).contains("PROBLEM mirror: Docker bypasses", "PROBLEM mirror: podman");
        assertThat(second.attempt("banyan doctor").text()).doesNotContain("bypass");
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman"})
    void twoMachinesPullOneCopy(String runtime) {
        String id = publish("shared/" + runtime + ":1");
        for (Machine machine : both) {
            assertThat(pull(machine, runtime, "docker.io/shared/" + runtime + ":1"))
                    .isEqualTo(id);
        }
        String sent = first.run(
                "grep 'GET /v2/shared/" + runtime + "/' registry.log | awk '{ sum += $10 } END { print sum }'");
        assertThat(Long.parseLong(sent)).isBetween(LAYER_BYTES, LAYER_BYTES * 101 / 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker save", "podman save -q", "podman save -q --format oci-archive"})
    void aSavedImageIsPushedAndPulledByBothRuntimes(String save) {
        String name = "saved/" + save.replaceAll("\\W+", "-") + ":1";
        String id = build(save.substring(0, save.indexOf(' ')), name);
        first.run(save + " " + name + " | banyan image push -");
        assertThat(pull(second, "docker", "localhost:5000/" + name)).isEqualTo(id);
        second.run("podman pull --tls-verify=false localhost:5000/" + name);
        assertThat(id(second, "podman", "localhost:5000/" + name)).isEqualTo(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"library/shop:1", "team/shop:1"})
    void aPushedImageDoesNotReplaceDockerHubsOnTheWrongPort(String name) {
        String hub = publish(name);
        String pushed = build("docker", name);
        first.run("docker save " + name + " | banyan image push -");
        moveDockersMirror(5001, 5000);
        try {
            assertThat(pull(second, "docker", name)).isEqualTo(hub);
            assertThat(pull(second, "docker", "localhost:5000/" + name.replace("library/", "")))
                    .isEqualTo(pushed);
        } finally {
            moveDockersMirror(5000, 5001);
        }
    }

    private static void moveDockersMirror(int from, int to) {
        second.run("sed -i s/:%d/:%d/ /etc/docker/daemon.json && kill -HUP $(<docker.pid)".formatted(from, to));
        second.awaitSuccess("docker info | grep 127.0.0.1:" + to);
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "podman"})
    void aNeighboursPublicImageIsPulledWhileTheRegistryIsDown(String runtime) {
        String id = publish("outage/" + runtime + ":1");
        pull(first, runtime, "docker.io/outage/" + runtime + ":1");
        first.run("kill -KILL $(<registry.pid)");
        try {
            first.awaitSuccess("! curl -s " + COMPANY);
            assertThat(pull(second, runtime, "docker.io/outage/" + runtime + ":1"))
                    .isEqualTo(id);
        } finally {
            startDaemon(first, "registry", "docker-registry serve registry.yml");
            first.awaitSuccess("curl -s " + COMPANY);
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void bothRuntimesPullAfterTheNodeHasStopped() {
        String id = publish("team/late:1");
        second.run("kill $(<node.pid)");
        second.awaitSuccess("! curl -s 127.0.0.1:5001");
        assertThat(pull(second, "docker", "docker.io/team/late:1")).isEqualTo(id);
        assertThat(pull(second, "podman", "docker.io/team/late:1")).isEqualTo(id);
    }
}
