package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.identity.issuer.TokenEntry;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class IssuerBackupTest {
    @TempDir
    Path root;

    private TokenCluster cluster;
    private Path backup;

    @BeforeEach
    void backUp() {
        cluster = new TokenCluster(root);
        backup = root.resolve("issuer.backup");
        init("issuer");
        cluster.token();
        cluster.at("issuer", "ca", "backup", backup.toString()).succeeds();
    }

    private void init(String directory) {
        TokenCluster.run(
                        "init",
                        "--name",
                        "issuer",
                        "--address",
                        "127.0.0.1",
                        "--directory",
                        cluster.directory(directory).toString())
                .succeeds();
    }

    private Path state(String name) {
        return cluster.directory(name).resolve("state");
    }

    private void configure(String name, String more) throws IOException {
        Files.createDirectories(state(name));
        Files.writeString(cluster.config(name), "banyan.state-directory = \"" + state(name) + "\"\n" + more);
    }

    private TokenCluster.Run restore(String name) {
        return cluster.at(name, "ca", "restore", "--with-tokens", backup.toString());
    }

    @Test
    void restoresALostMachineFromAPrivateFile() throws IOException {
        String config = Files.readString(cluster.config("issuer"));
        List<TokenEntry> tokens = IssuerDirectory.in(state("issuer")).tokens();
        RecursiveDelete.delete(cluster.directory("issuer"));

        assertThat(restore("issuer").succeeds().err())
                .contains("these tokens are valid", tokens.get(0).id());

        assertThat(cluster.config("issuer")).hasContent(config);
        assertThat(IssuerDirectory.in(state("issuer")).tokens()).isEqualTo(tokens);
        assertThat(Files.getPosixFilePermissions(backup)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void adaptsTheConfigurationToAnotherStateDirectory() throws IOException {
        configure("new", "");
        restore("new").succeeds();
        assertThat(cluster.settings("new").config().getString("banyan.security.key"))
                .isEqualTo(cluster.identity("new").files().key().toString());
    }

    @Test
    void keepsAReadOnlyConfigurationAndAcceptsTheOutputOfATerminal() throws IOException {
        Files.writeString(
                backup,
                cluster.at("issuer", "ca", "backup", "-").succeeds().out().replace("\n", "\r\n"));
        configure("new", "");
        Files.setPosixFilePermissions(cluster.config("new"), PosixFilePermissions.fromString("r--r--r--"));

        assertThat(restore("new").succeeds().out()).contains("(unchanged)");
        assertThat(cluster.identity("new").certificate())
                .isEqualTo(cluster.identity("issuer").certificate());
    }

    @Test
    void omitsTheTokensUntilTheyAreRequested() throws IOException {
        configure("new", "");
        assertThat(cluster.at("new", "ca", "restore", backup.toString())
                        .succeeds()
                        .err())
                .contains("--with-tokens");
        assertThat(IssuerDirectory.in(state("new")).tokens()).isEmpty();

        restore("new").succeeds();
        assertThat(IssuerDirectory.in(state("new")).tokens()).hasSize(1);
    }

    @Test
    void aBackupReplacesOnlyOneOfTheSameIssuer() throws IOException {
        cluster.at("issuer", "ca", "backup", backup.toString()).succeeds();
        String text = Files.readString(backup);
        init("other");
        cluster.at("other", "ca", "backup", backup.toString()).fails("not a readable backup of this issuer");
        cluster.at("other", "ca", "backup", cluster.config("other").toString()).fails("not a readable backup");
        assertThat(backup).hasContent(text);
    }

    @Test
    void restoresIntoAnotherDirectory() {
        cluster.at("new", "ca", "restore", backup.toString(), "--set", "banyan.state-directory=" + state("new"))
                .fails("--directory");
        TokenCluster.run(
                        "ca",
                        "restore",
                        backup.toString(),
                        "--directory",
                        cluster.directory("new").toString())
                .succeeds();
        assertThat(cluster.settings("new")
                        .config()
                        .getConfig("banyan")
                        .root()
                        .unwrapped()
                        .toString())
                .contains(state("new").toString())
                .doesNotContain(cluster.directory("issuer").toString());
    }

    @Test
    void savesTheSettingsThatItDoesNotApplyAndNamesAMissingAddress() throws IOException {
        configure("new", "banyan { name = issuer, link.host = \"192.0.2.7\" }");
        assertThat(restore("new").succeeds().err()).contains("node.conf.from-backup", "192.0.2.7", "init --address");
        assertThat(cluster.directory("new").resolve("node.conf.from-backup"))
                .content()
                .contains("security.trusted");
    }

    @Test
    void replacesNeitherANewerIssuerNorAnotherOne() throws IOException {
        cluster.token();
        restore("issuer").fails("is never replaced");
        assertThat(IssuerDirectory.in(state("issuer")).tokens()).hasSize(2);
        init("other");
        restore("other").fails("is never replaced");
    }

    @Test
    void refusesTheConfigurationOfAnotherNode() throws IOException {
        configure("new", "banyan.name = web-1");
        restore("new").fails("sets banyan.name to web-1");
    }

    @Test
    void finishesAnInterruptedRestore() throws IOException {
        configure("new", "");
        restore("new").succeeds();
        Path staging = Files.createDirectory(state("new").resolve("restore.new"));
        Files.move(cluster.identity("new").path(), staging.resolve("identity"));

        restore("new").succeeds();

        assertThat(cluster.identity("new").hasCertificate()).isTrue();
        assertThat(staging).doesNotExist();
    }

    @Test
    void restoresABackupThatPowerShellHasRedirected() throws IOException {
        configure("new", "");
        Files.writeString(backup, "\uFEFF" + Files.readString(backup).replace("\n", "\r\n"), StandardCharsets.UTF_16LE);

        restore("new").succeeds();

        assertThat(cluster.identity("new").hasCertificate()).isTrue();
    }

    @Test
    void writesNothingFromAnUnusableBackup() throws IOException {
        configure("new", "");
        String text = Files.readString(backup);
        Files.writeString(backup, text.substring(0, text.length() - 9));
        restore("new").fails("truncated or damaged");
        Files.writeString(backup, text.replace("backup 1", "backup 2"));
        restore("new").fails("newer format 2");
        Files.writeString(backup, "");
        restore("new").fails("not a file of");
        assertThat(state("new")).isEmptyDirectory();
    }

    @Test
    void keepsTheLastBackupIfTheIssuerIsDamaged() throws IOException {
        String text = Files.readString(backup);
        Files.writeString(state("issuer").resolve("issuer/ca.key"), "");
        cluster.at("issuer", "ca", "backup", backup.toString()).fails("ca.key");
        assertThat(backup).hasContent(text);
    }

    @Test
    void readsFormat1() throws IOException {
        try (InputStream stored = getClass().getResourceAsStream("/issuer-backup-1.txt")) {
            Files.write(backup, stored.readAllBytes());
        }
        configure("new", "");
        restore("new").succeeds();
        assertThat(cluster.settings("new").config().getString("banyan.cluster")).isEqualTo("stored");
        assertThat(IssuerDirectory.in(state("new")).tokens()).hasSize(1);
    }

    @Test
    void restoresTheCertificatesOfAnIssuerThatHasAdoptedItsCa() throws IOException {
        String ca = root.resolve("ca").toString();
        TokenCluster.run("ca", "init", "--directory", ca).succeeds();
        TokenCluster.run("ca", "issue", "old", "--directory", ca).succeeds();
        configure(
                "old",
                "banyan { name = old, security { certificate = \"DIR/certificate.pem\", key = \"DIR/key.pem\", trusted = \"DIR/trusted.pem\" } }"
                        .replace("DIR", ca + "/old"));
        cluster.at("old", "ca", "adopt", "--directory", ca).succeeds();
        Files.delete(backup);
        cluster.at("old", "ca", "backup", backup.toString()).succeeds();
        String key = Files.readString(Path.of(ca, "old/key.pem"));
        RecursiveDelete.delete(Path.of(ca));
        RecursiveDelete.delete(cluster.directory("old"));

        restore("old").succeeds();

        assertThat(Path.of(ca, "old/key.pem")).hasContent(key);
    }

    @Test
    void aRestoredIssuerLearnsOfLaterRevocations() throws IOException {
        try (TokenCluster live = new TokenCluster(root.resolve("live")).init()) {
            live.join(live.token(), "web").succeeds();
            live.join(live.token(), "stolen").succeeds();
            OverlayNode web = live.embed("web");
            web.join("main").toCompletableFuture().join();
            Files.delete(backup);
            live.at("issuer", "ca", "backup", backup.toString()).succeeds();
            live.at("issuer", "ca", "restore", backup.toString()).fails("stop it first");
            live.at("issuer", "revoke", "stolen").succeeds();
            live.stop("issuer");
            RecursiveDelete.delete(live.directory("issuer"));

            live.at("issuer", "ca", "restore", backup.toString()).succeeds();
            live.start("issuer");

            await().untilAsserted(() -> assertThat(
                            live.at("issuer", "revocation", "list").succeeds().out())
                    .contains("stolen"));
        }
    }

    @Test
    void aNodeThatJoinsAMovedIssuerAgainUsesItAsASeed() throws IOException {
        IdentityDirectory identity = cluster.identity("issuer");
        Files.writeString(
                cluster.config("issuer"), "banyan.edge-seeds = [\"127.0.0.1:7360\"]", StandardOpenOption.APPEND);
        IssuerDirectory issuer = IssuerDirectory.in(state("issuer"));
        List<String> moved = List.of("127.0.0.9:7360");

        identity.store(
                "issuer",
                new EnrolResponse.Granted(
                        List.of(identity.certificate()),
                        List.of(issuer.ca().read().certificate()),
                        "banyan",
                        List.of(),
                        moved,
                        Instant.now(),
                        List.of()),
                issuer.locationAt(moved),
                Declaration.of("", Section.at(cluster.settings("issuer").config(), "banyan")));

        assertThat(Enrolment.complete(NodeConfig.readWithoutJoinState(cluster.config("issuer")))
                        .getStringList("banyan.edge-seeds"))
                .containsAll(moved);
    }
}
