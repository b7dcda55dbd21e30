package dev.banyan.server.cli.identity;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.enrol.Renewal;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deployments while machines are cloned, reinstalled and restored, and while the CA changes. */
@Tag("long")
class MachineLifecycleTest {
    @TempDir
    Path root;

    private TokenCluster cluster;
    private String token;

    @BeforeEach
    void startIssuer() throws IOException {
        cluster = new TokenCluster(root).init("--deploy-from", "issuer,ci");
        token = cluster.token();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private OverlayNode add(String name, String... overrides) throws IOException {
        cluster.joinIn(name, token, "--name", name, "--label", "role=web").succeeds();
        OverlayNode node = cluster.embed(name, overrides);
        assertThat(node.join("main")).succeedsWithin(SOON);
        return node;
    }

    private void addDeployer() throws IOException {
        cluster.join(cluster.token("--name", "ci", "--replace"), "ci").succeeds();
        cluster.start("ci");
    }

    private void awaitTargets(String at, int count) {
        await().until(() -> cluster.at(at, "member", "list")
                        .out()
                        .lines()
                        .filter(line -> line.contains("role=web"))
                        .count()
                == count);
    }

    private void deploy(String at, String version, int targets) throws IOException {
        awaitTargets(at, targets);
        Path build = Files.createDirectories(root.resolve("builds/" + version + "/shop"));
        Files.writeString(build.resolve("version"), version);
        cluster.at(at, "deploy", build.toString(), "--where", "role=web", "--min-healthy", "0s")
                .succeeds();
    }

    private void rollBack(String at, int targets) {
        awaitTargets(at, targets);
        await().until(() -> new ObjectMapper()
                        .readTree(cluster.at(at, "deployment", "status", "shop", "--json")
                                .out())
                        .at("/counts/CURRENT")
                        .asInt()
                == targets);
        cluster.at(at, "rollback", "shop").succeeds();
    }

    private Path version(String name) {
        return cluster.directory(name).resolve("received/shop/version");
    }

    private void copy(String from, String to) throws IOException {
        Files.createDirectories(root.resolve(to).getParent());
        try (Stream<Path> paths = Files.walk(root.resolve(from))) {
            for (Path path : paths.toList()) {
                Files.copy(
                        path,
                        root.resolve(to).resolve(root.resolve(from).relativize(path)),
                        LinkOption.NOFOLLOW_LINKS,
                        StandardCopyOption.COPY_ATTRIBUTES,
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private void lose(String name) throws IOException {
        cluster.stop(name);
        Files.move(cluster.directory(name), root.resolve("lost"));
    }

    private TokenCluster.Run reset(String name) {
        return TokenCluster.run(
                "node", "reset", "--config", cluster.config(name).toString());
    }

    @Test
    void aResetCloneKeepsItsFilesAndJoinsBesideItsOriginal() throws IOException {
        add("web");
        deploy("issuer", "1", 1);
        reset("web").fails("it is running");
        reset("issuer").fails("it is the issuer");
        cluster.stop("web");
        copy("web", "clone");
        reset("clone").fails("still names the original's state directory");
        Files.writeString(
                cluster.config("clone"),
                Files.readString(cluster.config("web"))
                                .replace(
                                        cluster.directory("web").toString(),
                                        cluster.directory("clone").toString())
                        + "banyan.link.port = " + FreePorts.next());
        cluster.member("web", "main");
        cluster.join(token, "clone").fails("banyan node reset");

        reset("clone").succeeds();
        reset("clone").succeeds();

        assertThat(cluster.identity("clone").path()).isEmptyDirectory();
        assertThat(root.resolve("clone/state").toFile().list()).doesNotContain("records", "incarnation", "contacts");
        assertThat(version("clone")).hasContent("1");
        assertThatThrownBy(() -> cluster.start("clone")).hasMessageContaining("run 'banyan join'");
        NodeConfig.checkStandalone(cluster.settings("clone").withJoinToken(token));
        // With the original's name, this token would revoke the original.
        cluster.joinIn("clone", cluster.token("--replace")).succeeds();
        cluster.member("clone", "main");
        deploy("issuer", "2", 2);
        assertThat(version("web")).hasContent("2");
        assertThat(version("clone")).hasContent("2");
    }

    @Test
    void aReinstalledDeployerRollsBackWhatItDeployedBefore() throws IOException {
        add("web");
        addDeployer();
        deploy("ci", "1", 1);
        deploy("ci", "2", 1);
        lose("ci");

        cluster.join(token, "ci").fails("token create --name ci --replace");
        addDeployer();
        rollBack("ci", 1);

        assertThat(version("web")).hasContent("1");
    }

    @Test
    void anIssuerRestoredFromAnOldBackupLearnsLaterMembersAndDeployments() throws IOException {
        add("web");
        deploy("issuer", "1", 1);
        for (String part : List.of("node.conf", "state/issuer", "state/identity", "state/records")) {
            // The running node may rename a temporary file during the copy.
            await().ignoreExceptions().untilAsserted(() -> {
                RecursiveDelete.delete(root.resolve("backup/" + part));
                copy("issuer/" + part, "backup/" + part);
            });
        }
        add("later");
        deploy("issuer", "2", 2);
        deploy("issuer", "3", 2);
        lose("issuer");

        copy("backup", "issuer");
        cluster.start("issuer");
        rollBack("issuer", 2);

        assertThat(version("web")).hasContent("2");
        assertThat(version("later")).hasContent("2");
    }

    @Test
    void initRestoresAnIssuerOfWhichOnlyTheIssuerDirectoryWasSaved() throws IOException {
        copy("issuer/state/issuer", "backup/state/issuer");
        Files.writeString(
                root.resolve("backup/node.conf"),
                Files.readAllLines(cluster.config("issuer")).get(0));
        add("web");
        deploy("issuer", "1", 1);
        lose("issuer");

        copy("backup", "issuer");
        cluster.init();
        deploy("issuer", "2", 1);
        rollBack("issuer", 1);

        assertThat(version("web")).hasContent("1");
    }

    @Test
    void deploymentsRevocationsAndRunningTransfersOutliveTheirCa() throws IOException {
        String anySender = "banyan.receive.from=[\"*\"]";
        cluster.stop("issuer");
        cluster.start("issuer", "banyan.tree.root-preference=50", anySender);
        OverlayNode web = add("web");
        addDeployer();
        deploy("ci", "1", 1);
        cluster.stop("ci");
        cluster.join(cluster.token(), "thief").succeeds();
        cluster.at("issuer", "revoke", "thief").succeeds();
        byte[] incompressible = new byte[5_000_000];
        new Random(1).nextBytes(incompressible);
        Path file = Files.write(root.resolve("data"), incompressible);
        Transfer transfer = web.join("main")
                .toCompletableFuture()
                .join()
                .send(file, SendOptions.defaults().withLimit(100_000));
        await().until(() -> cluster.at("issuer", "transfer", "list").out().contains("data"));

        String next = createAuthority();
        Files.writeString(cluster.identity("issuer").files().trusted(), next, StandardOpenOption.APPEND);
        cluster.at("issuer", "reload").succeeds();
        renew(web);
        copy("ca2/ca.key", "issuer/state/issuer/ca.key");
        copy("ca2/ca.pem", "issuer/state/issuer/ca.pem");
        renew("issuer");
        cluster.at("issuer", "reload").succeeds();
        renew(web);
        Files.writeString(cluster.identity("issuer").files().trusted(), next);
        cluster.at("issuer", "reload").succeeds();
        renew(web);
        assertThat(root.resolve("issuer/received/data")).doesNotExist();
        PeerTrust newcomer = add("new", anySender).trust().tls().orElseThrow().trust();
        transfer.limit(0);

        assertThat(newcomer.trusted()).hasSize(1);
        assertThat(newcomer.revocationsOf("thief")).hasSize(1);
        await().untilAsserted(() -> {
            assertThat(version("new")).hasContent("1");
            assertThat(root.resolve("issuer/received/data")).hasSameBinaryContentAs(file);
            assertThat(root.resolve("new/received/data")).hasSameBinaryContentAs(file);
        });
        assertThat(cluster.join(cluster.token(), "ci").succeeds().out()).startsWith("joined");
    }

    @Test
    void aCaWithoutAnIssuerEndorsesRecordsThatANewNodeHasAlreadyRejected() throws IOException {
        cluster.join(token, "author").succeeds();
        OverlayNode author = cluster.embed("author");
        DurableRecord record = author.trust()
                .records()
                .write("note", new byte[] {1}, any -> true)
                .join();
        assertThat(author.join("other")).succeedsWithin(SOON);
        await().until(() -> RecordFiles.in(root.resolve("issuer/state")).load().contains(record));
        cluster.join(token, "new").succeeds();
        cluster.close();
        Files.move(root.resolve("issuer/state/issuer"), root.resolve("ca"));
        createAuthority();
        String next = root.resolve("ca2").toString();
        for (String name : List.of("issuer", "new")) {
            TokenCluster.run(
                            "ca",
                            "issue",
                            name,
                            "--replace",
                            "--directory",
                            next,
                            "--into",
                            cluster.identity(name).path().toString())
                    .succeeds();
        }
        cluster.start("issuer");
        cluster.member("new", "main");
        RecordFiles received = RecordFiles.in(root.resolve("new/state"));
        assertThat(received.load()).isEmpty();

        String former = root.resolve("ca/ca.pem").toString();
        cluster.at("issuer", "ca", "endorse", "--directory", root.resolve("ca").toString(), "--former", former)
                .fails("does not trust");
        cluster.at("issuer", "ca", "endorse", "--directory", next, "--former", next + "/ca.pem")
                .fails("were not carried over");
        cluster.at("issuer", "ca", "endorse", "--directory", next, "--former", former)
                .succeeds();

        await().until(() -> received.load().contains(record));
    }

    /** Creates the CA {@code ca2}, and returns its certificate. */
    private String createAuthority() throws IOException {
        TokenCluster.run("ca", "init", "--directory", root.resolve("ca2").toString())
                .succeeds();
        return Files.readString(root.resolve("ca2/ca.pem"));
    }

    private void renew(OverlayNode node) throws IOException {
        renew(node.name());
        node.certificateWatch().orElseThrow().reload();
    }

    /** Retries, because a renewal within the same second does not extend the certificate. */
    private void renew(String name) throws IOException {
        IdentityDirectory identity = cluster.identity(name);
        Renewal renewal = new Renewal(name, identity, ProxySettings.DIRECT, InstantSource.system());
        await().ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> renewal.renew(identity.files(), new Declaration("", List.of())));
    }
}
