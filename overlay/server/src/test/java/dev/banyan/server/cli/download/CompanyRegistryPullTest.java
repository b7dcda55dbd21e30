package dev.banyan.server.cli.download;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Forwarder;
import dev.banyan.overlay.FreePorts;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.TestConsole;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A registry with a certificate of a private CA, behind a firewall that admits only tinyproxy. Runs where the programs are installed. */
@EnabledIf("areInstalled")
@Tag("long")
class CompanyRegistryPullTest extends ImagePullFixture {
    /** The source address of the proxy's connections. */
    private static final String PROXY_ADDRESS = "127.0.0.2";

    private final int firewall = FreePorts.next();
    private final String registry = "127.0.0.1:" + firewall;
    private final String image = registry + "/team/app:v1";

    static boolean areInstalled() {
        return isOnPath("docker-registry", "skopeo", "tinyproxy", "containerd", "ctr");
    }

    @Test
    void skopeoAndContainerdPullOnThreeNodesAndTheRegistrySendsEachBlobOnce() throws Exception {
        int behind = FreePorts.next();
        Path log = startRegistry(behind, issueCertificate());
        pushImage(behind);
        int proxy = startProxy();
        Path containerd = startContainerd();
        try (Forwarder ignored = Forwarder.onlyFrom(InetAddress.getByName(PROXY_ADDRESS), firewall, behind)) {
            Process direct = start(
                    directory.resolve("direct.log"), "skopeo", "inspect", "--tls-verify=false", "docker://" + image);
            assertThat(direct.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(direct.exitValue()).as("without the proxy").isNotZero();

            List<Integer> named = Stream.generate(FreePorts::next).limit(NODES).toList();
            List<Integer> own = Stream.generate(FreePorts::next).limit(NODES).toList();
            startNodes(firewall, node -> """
                    origin { proxy = "http://127.0.0.1:%d", ca-file = "%s" }
                    mirror = null
                    mirror { port = %d, registries = ["%s"], ports { "%d" = "%s" } }
                    """.formatted(
                            proxy, directory.resolve("ca.pem"), named.get(node), registry, own.get(node), registry));

            List<Process> pulls = new ArrayList<>(startPulls(firewall, own));
            for (int node = 0; node < NODES; node++) {
                pulls.add(startCtr(containerd, node, named.get(node)));
            }
            assertPulled(Stream.concat(own.stream(), named.stream()).toList(), pulls);
            await().untilAsserted(() -> assertThat(sentBlobs(log)).hasSize(3).doesNotHaveDuplicates());

            TestConsole console = new TestConsole();
            assertThat(console.run("preload", image, "--node", config(0).toString()))
                    .as(console.err())
                    .isEqualTo(ExitCode.OK);
            assertThat(sentBlobs(log)).hasSize(3);
        }
    }

    /** @return the registry's TLS settings */
    private String issueCertificate() throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .ecp256()
                .subject("CN=Company CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle server = new CertificateBuilder()
                .ecp256()
                .subject("CN=registry")
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(authority);
        Files.writeString(directory.resolve("ca.pem"), authority.getCertificatePEM());
        return ", tls: {certificate: \"%s\", key: \"%s\"}"
                .formatted(
                        Files.writeString(directory.resolve("server.pem"), server.getCertificatePEM()),
                        Files.writeString(directory.resolve("server.key"), server.getPrivateKeyPEM()));
    }

    private int startProxy() throws IOException {
        int port = FreePorts.next();
        Path config =
                Files.writeString(directory.resolve("tinyproxy.conf"), """
                Listen 127.0.0.1
                Port %d
                Bind %s
                ConnectPort %d
                MaxClients 100
                Timeout 600
                """.formatted(port, PROXY_ADDRESS, firewall));
        start(directory.resolve("tinyproxy.log"), "tinyproxy", "-d", "-c", config.toString());
        awaitListening(port);
        return port;
    }

    /** Starts a daemon of the test's own, whose namespaces share no content, like separate machines. @return its socket */
    private Path startContainerd() throws IOException {
        Path socket = directory.resolve("c.sock");
        Path config = Files.writeString(directory.resolve("containerd.toml"), """
                version = 2
                root = "DIR/containerd/root"
                state = "DIR/containerd/state"
                disabled_plugins = [
                  "io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs",
                  "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.devmapper",
                  "io.containerd.snapshotter.v1.overlayfs", "io.containerd.snapshotter.v1.zfs",
                ]
                grpc = { address = "DIR/c.sock", uid = UID, gid = GID }
                ttrpc = { address = "DIR/t.sock", uid = UID, gid = GID }
                [plugins."io.containerd.metadata.v1.bolt"]
                content_sharing_policy = "isolated"
                """.replace(
                        "UID", Files.getAttribute(directory, "unix:uid").toString())
                .replace("GID", Files.getAttribute(directory, "unix:gid").toString())
                .replace("DIR", directory.toString()));
        Path log = directory.resolve("containerd.log");
        Process daemon = start(log, "containerd", "--config", config.toString());
        await().until(() -> Files.exists(socket) || !daemon.isAlive());
        assertThat(daemon.isAlive()).as(Files.readString(log)).isTrue();
        return socket;
    }

    /** Pulls with the hosts.toml that the node prints. Unpacking is left out, since it needs the privilege to mount. */
    private Process startCtr(Path containerd, int node, int mirror) throws IOException {
        TestConsole console = new TestConsole();
        assertThat(console.run(
                        "mirror", "setup", "CONTAINERD", "--node", config(node).toString()))
                .as(console.err())
                .isEqualTo(ExitCode.OK);
        Path printed = Path.of(console.out().lines().findFirst().orElseThrow().substring("# ".length()));
        Path hosts = directory.resolve("hosts-" + node);
        Path folder = Files.createDirectories(hosts.resolve(printed.getParent().getFileName()));
        Files.writeString(folder.resolve(printed.getFileName()), console.out());
        return start(
                directory.resolve("pull-" + mirror + ".log"),
                "ctr",
                "--address=" + containerd,
                "--namespace=n" + node,
                "content",
                "fetch",
                "--hosts-dir=" + hosts,
                image);
    }
}
