package dev.banyan.server.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.cli.identity.TokenCluster.Run;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The member {@code web} may store 11 MiB. */
@Tag("long")
class StorageCommandsTest {
    private static final int MIB = 1 << 20;

    @TempDir
    static Path root;

    private static DeployCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new DeployCluster(root);
        cluster.add("web", "banyan.storage.limit=" + 11 * MIB, "banyan.bulk.patch=always");
        cluster.addDeployer();
        cluster.awaitMembers("issuer", 3);
        cluster.awaitMembers("ci", 3);
    }

    @AfterEach
    void removeDeployment() {
        cluster.run("deployment", "remove", "shop", "--delete-files");
        await().until(() -> Files.notExists(cluster.received("web", "shop")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static byte[] noise(long seed, int bytes) {
        byte[] content = new byte[bytes];
        new Random(seed).nextBytes(content);
        return content;
    }

    private static Path build(String version, byte[] content) throws IOException {
        Path build = cluster.build("shop", version);
        Files.write(build.resolve("big"), content);
        return build;
    }

    @Test
    void aNodeWithoutAStoreRefusesABackup() {
        cluster.run("store", "backup", root.resolve("backup.db").toString()).fails("stores no topics");

        assertThat(root.resolve("backup.db")).doesNotExist();
    }

    @Test
    void deploymentsEvictSurplusVersionsAndOneThatCannotFitIsExplained() throws IOException {
        for (int number = 1; number <= 6; number++) {
            cluster.deploy(build("e" + number, noise(number, 2 * MIB))).succeeds();
        }
        cluster.run("rollback", "shop").succeeds();
        cluster.deploy(build("huge", noise(0, 8 * MIB))).fails("version shop");

        assertThat(cluster.received("web", "shop/version")).hasContent("e5");
        assertThat(cluster.run("store", "usage", "--all").succeeds().out())
                .contains("web", "ci")
                .containsPattern("version +shop");
        assertThat(cluster.run("store", "prune", "--dry-run").succeeds().out()).contains("would remove");
        assertThat(cluster.run("store", "prune", "--kind", "shared").err()).contains("choose among");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aSparseImageNeedsRoomOnlyForItsData() throws IOException {
        Path build = build("sparse", noise(1, MIB));
        try (RandomAccessFile image = new RandomAccessFile(build.resolve("big").toFile(), "rw")) {
            image.setLength(130 * MIB);
        }

        cluster.deploy(build).succeeds();

        assertThat(Files.mismatch(build.resolve("big"), cluster.received("web", "shop/big")))
                .isEqualTo(-1);
    }

    @Test
    void theNextRolloutNamesWhatTheApplicationWrote() throws IOException {
        cluster.deploy(cluster.build("shop", "w1")).succeeds();
        Files.writeString(cluster.received("web", "shop/invoice.txt"), "paid");

        assertThat(cluster.deploy(cluster.build("shop", "w2")).succeeds().err()).contains("on web", "invoice.txt");
        assertThat(cluster.deploy(cluster.build("shop", "w3")).succeeds().err()).doesNotContain("invoice.txt");
    }

    @Test
    void aDeployerWithoutThePreviousVersionSendsAPatch() throws IOException {
        byte[] content = noise(7, 2 * MIB);
        cluster.deploy(build("p1", content)).succeeds();
        for (int at = 0; at < content.length; at += 4096) {
            content[at]++;
        }

        Run second = cluster.deployAt("ci", build("p2", content), "--json").succeeds();

        assertThat(DeployCluster.json(second).at("/savings/patchBytes").asLong())
                .isGreaterThan(MIB);
        assertThat(cluster.received("web", "shop/big")).hasBinaryContent(content);
    }

    @Test
    void storedContentIsNotSentAgainUnderAnotherNameAndIsNeverHardLinked() throws IOException {
        byte[] content = noise(8, 2 * MIB + 1);
        Path build = build("k1", content);
        cluster.deploy(build).succeeds();

        for (Path sent : List.of(
                Files.copy(build.resolve("big"), root.resolve("renamed")), Files.move(build, root.resolve("other")))) {
            Run run = cluster.run("send", sent.toString(), "--to", "web", "--json")
                    .succeeds();
            assertThat(DeployCluster.json(run).at("/savings/reuseBytes").asLong())
                    .as(run.out())
                    .isGreaterThan(content.length * 9L / 10);
        }

        for (String path : List.of("renamed", "other/big")) {
            assertThat(cluster.received("web", path)).hasBinaryContent(content);
            assertThat(Files.getAttribute(cluster.received("web", path), "unix:nlink"))
                    .isEqualTo(1);
            Files.delete(cluster.received("web", path));
        }
    }
}
