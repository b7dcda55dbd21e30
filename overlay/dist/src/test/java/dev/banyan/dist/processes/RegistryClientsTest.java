package dev.banyan.dist.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.admin.registry.RegistryClient;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Real clients push to the issuer's remote port and verify its certificate. containerd runs their images from the mirror of {@code web}. */
@Tag("extended")
@Execution(ExecutionMode.SAME_THREAD)
@EnabledIf("dev.banyan.dist.processes.ImagePushProcessTest#canRunContainers")
class RegistryClientsTest {
    /** Exists only in Docker's network namespace. Docker does not verify the certificate of a loopback address. */
    private static final String DOCKER_ADDRESS = "192.0.2.1";

    private static final int PORT = FreePorts.next();
    private static final int MIRROR = FreePorts.next();
    private static final String REGISTRY = "127.0.0.1:" + PORT;
    private static final String SKOPEO = "skopeo --insecure-policy copy --dest-cert-dir certs --dest-creds ci:$TOKEN ";
    private static final List<Process> DAEMONS = new ArrayList<>();

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static String token = "";

    @BeforeAll
    static void start() throws Exception {
        Files.writeString(
                Files.createDirectories(root.resolve("issuer")).resolve("node.conf"),
                "banyan { link.port = %d, control.port = %d, bulk.patch = always, remote { port = %d, addresses = [\"127.0.0.1\", \"%s\"] } }"
                        .formatted(FreePorts.next(), FreePorts.next(), PORT, DOCKER_ADDRESS));
        nodes = new TokenCluster(root).init("--deploy-from", "issuer");
        nodes.join(nodes.token("--name", "web"), "web").succeeds();
        nodes.start("web", "banyan.labels.role=web", "banyan.mirror.port=" + MIRROR, "banyan.bulk.patch=always");
        token = grant("ci", "role=web");
        Files.writeString(Files.createDirectories(root.resolve("certs")).resolve("ca.crt"), banyan("access", "ca"));
        DAEMONS.add(ImagePushProcessTest.startContainerd(root));
        run(
                "mkdir files && cp -L --parents /bin/cat $(ldd /bin/cat | grep -o '/[^ ]*') files && tar -cf base.tar -C files .");
        awaitMember("web");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (Process daemon : DAEMONS) {
            daemon.destroyForcibly().waitFor();
        }
        nodes.close();
    }

    private static String banyan(String... command) {
        return nodes.at("issuer", command).succeeds().out();
    }

    private static JsonNode json(String... command) throws IOException {
        return new ObjectMapper().readTree(banyan(command));
    }

    private static String grant(String name, String selector) {
        return banyan("access", "create", name, "--names=shop*", "--where", selector, "--can=push", "-q")
                .strip();
    }

    private static void awaitMember(String name) {
        await().untilAsserted(() -> assertThat(json("member", "list", "--json"))
                .anyMatch(member -> member.path("name").asText().equals(name)
                        && member.path("labelsKnown").asBoolean()));
    }

    private static Process launch(String script, Path log) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        shell.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy|DOCKER_.*"));
        shell.environment().put("TOKEN", token);
        return shell.start();
    }

    private static String run(String script) throws IOException {
        Path log = Files.createTempFile(root, "command", ".log");
        Process process = launch(script, log);
        try {
            await().until(() -> !process.isAlive());
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Writes {@code CLIENT.tar}, with the image {@code localhost/shop:CLIENT}. */
    private static void save(String client) throws IOException {
        byte[] greeting = new TestArchive()
                .file("greeting", TestArchive.json("hello from " + client))
                .tar();
        byte[] base = Files.readAllBytes(root.resolve("base.tar"));
        Files.write(
                root.resolve(client + ".tar"),
                TestArchive.docker(List.of("localhost/shop:" + client), base, greeting)
                        .tar());
    }

    /** @param output of the push, whose last digest is that of the image */
    private static void assertRuns(String client, String output) throws IOException {
        Matcher digest = Pattern.compile("(?s).*(sha256:[0-9a-f]{64})").matcher(output);
        assertThat(digest.find()).as(output).isTrue();
        String ctr = "ctr --address c.sock --namespace " + client;
        String image = "localhost:" + MIRROR + "/shop@" + digest.group(1);
        assertThat(run(ctr + " images pull --snapshotter native " + image + "\n" + ctr
                        + " run --rm --snapshotter native --cgroup= --fifo-dir $PWD --runc-root $PWD/runc " + image
                        + " shop /bin/cat /greeting"))
                .contains("hello from " + client);
    }

    @Test
    void skopeoPushes() throws IOException {
        save("skopeo");
        assertRuns(
                "skopeo",
                run(SKOPEO + "--digestfile digest docker-archive:skopeo.tar docker://" + REGISTRY
                        + "/shop:skopeo; cat digest"));
    }

    @Test
    void podmanPushes() throws IOException {
        save("podman");
        String podman = "podman --root $PWD/podman --runroot $PWD/r --tmpdir $PWD/podman-tmp --storage-driver vfs"
                + " --cgroup-manager cgroupfs --events-backend none ";
        String access = " --authfile auth.json --cert-dir certs ";
        assertRuns(
                "podman",
                run(podman + "load -i podman.tar\n"
                        + "echo $TOKEN | " + podman + "login -u ci --password-stdin" + access + REGISTRY + "\n"
                        + podman + "push --digestfile digest" + access + "shop:podman " + REGISTRY + "/shop:podman\n"
                        + "cat digest"));
    }

    @Test
    void dockerPushesAndUploadsNoLayerTwice() throws IOException {
        save("docker");
        String registry = DOCKER_ADDRESS + ":" + PORT;
        // The daemon has namespaces of its own, so it changes neither the host's network nor its files. A socket leads
        // to the port.
        Files.writeString(root.resolve("dockerd.sh"), """
                mount -t tmpfs none /run
                mount -t tmpfs none /etc/docker
                mkdir -p /etc/docker/certs.d/REGISTRY
                cp certs/ca.crt /etc/docker/certs.d/REGISTRY
                ip link set lo up
                ip address add ADDRESS/32 dev lo
                socat TCP-LISTEN:PORT,fork UNIX-CONNECT:port.sock &
                dockerd --host unix://$PWD/docker.sock --data-root $PWD/docker --containerd $PWD/c.sock \\
                    --storage-driver vfs --bridge none --iptables=false --ip-forward=false --ip-masq=false
                """.replace("REGISTRY", registry)
                .replace("ADDRESS", DOCKER_ADDRESS)
                .replace("PORT", String.valueOf(PORT)));
        DAEMONS.add(launch("exec socat UNIX-LISTEN:port.sock,fork TCP:" + REGISTRY, root.resolve("socat.log")));
        Path log = root.resolve("dockerd.log");
        Process daemon = launch("exec unshare -mnpf --mount-proc --kill-child sh -e dockerd.sh", log);
        DAEMONS.add(daemon);
        await().until(() -> !daemon.isAlive() || Files.readString(log).contains("API listen"));
        assertThat(daemon.isAlive()).as(Files.readString(log)).isTrue();

        String docker = "docker --config docker-client --host unix://$PWD/docker.sock ";
        String push = docker + "tag localhost/shop:docker IMAGE\n" + docker + "push IMAGE";
        run(docker + "load -i docker.tar\necho $TOKEN | " + docker + "login -u ci --password-stdin " + registry);
        assertRuns("docker", run(push.replace("IMAGE", registry + "/shop:docker")));
        assertThat(run(push.replace("IMAGE", registry + "/shop/copy:1"))).doesNotContain("Pushed");
        assertThat(run(push.replace("IMAGE", registry + "/bank:1") + " || true"))
                .contains("the grant 'ci' does not include the name 'bank'");
    }

    @Test
    @EnabledIfEnvironmentVariable(
            named = "BANYAN_JIB_CLASS_PATH",
            matches = ".+",
            disabledReason = "needs the jars that .ci/release resolves")
    void jibPushes() throws IOException {
        try (InputStream source = getClass().getResourceAsStream("JibPush.java.txt")) {
            Files.copy(source, root.resolve("JibPush.java"));
        }
        Files.writeString(root.resolve("files/greeting"), "hello from jib");
        Path tools = Path.of(System.getProperty("java.home"), "bin");
        assertRuns(
                "jib",
                run(tools + "/keytool -importcert -noprompt -file certs/ca.crt -keystore ca.p12 -storepass changeit\n"
                        + tools + "/java -Djavax.net.ssl.trustStore=ca.p12 -Djavax.net.ssl.trustStorePassword=changeit"
                        + " -Djib.httpTimeout=900000 -cp $BANYAN_JIB_CLASS_PATH JibPush.java files " + REGISTRY
                        + "/shop:jib"));
    }

    private static byte[] layer(long seed, int build) throws IOException {
        byte[] application = new byte[4_000_000];
        new Random(seed).nextBytes(application);
        for (int index = 0; index < application.length; index++) {
            application[index] &= 0x3f;
        }
        return new TestArchive()
                .file("build", TestArchive.json("build " + "1".repeat(build)))
                .file("application", application)
                .tar();
    }

    private static void assertPatched(String image) throws IOException {
        // A push ends before the member has stored the image.
        await().untilAsserted(() -> banyan("image", "status", image));
        JsonNode status = json("image", "status", image, "--json");
        long savedBytes = status.at("/savings/patchBytes").asLong()
                + status.at("/savings/reuseBytes").asLong();
        assertThat(status.at("/images/0/bytes").asLong() - savedBytes)
                .as(status.toString())
                .isLessThan(300_000);
    }

    @Test
    void aRebuiltGzipLayerReachesTheMemberAsAPatchAlsoAfterAReferrer() throws IOException {
        RegistryClient client = RegistryClient.ofToken(token);
        for (int build = 1; build <= 2; build++) {
            Files.write(
                    root.resolve("build.tar"),
                    TestArchive.docker(List.of("shop:1"), layer(1, build)).tar());
            run(SKOPEO + "docker-archive:build.tar docker://" + REGISTRY + "/shop/rebuilt:" + build);
            byte[] manifest = client.get("shop/rebuilt/manifests/" + build).body();
            client.put("shop/rebuilt", client.artifact("shop/rebuilt", manifest, "application/spdx+json", ""))
                    .is(201);
        }
        assertPatched("shop/rebuilt:2");
    }

    @Test
    void eachPlatformOfARebuiltIndexReachesTheMemberAsAPatch() throws IOException {
        RegistryClient client = RegistryClient.ofToken(token);
        List<byte[]> children = new ArrayList<>();
        for (int build = 1; build <= 2; build++) {
            children.clear();
            for (String platform : List.of("amd64", "arm64")) {
                byte[] child =
                        client.image("shop/multi", platform, TestArchive.gzip(layer(platform.hashCode(), build)));
                client.put("shop/multi", child).is(201);
                children.add(child);
                if (build == 2) {
                    assertPatched("shop/multi@" + Sha256.prefixedHex(child));
                }
            }
            client.put("shop/multi", "v" + build, RegistryClient.index("", children.toArray(byte[][]::new)))
                    .is(201);
        }
        assertPatched("shop/multi:v2");
    }
}
