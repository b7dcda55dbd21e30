package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.RecursiveDelete;
import dev.banyan.server.daemon.doctor.ServiceCheck;
import dev.banyan.server.service.ServiceFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Root runs commands in the directory of another user. */
@EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "needs root")
@Tag("long")
class RootUserTest {
    private static final int USER = 65534;

    @TempDir
    Path home;

    private TokenCluster cluster;
    private Path state;

    @BeforeEach
    void init() throws IOException {
        Files.setAttribute(home, "unix:uid", USER);
        cluster = new TokenCluster(home);
        state = cluster.directory("issuer").resolve("state");
        TokenCluster.run(
                        "init",
                        "--address",
                        "127.0.0.1",
                        "--directory",
                        cluster.directory("issuer").toString())
                .succeeds();
    }

    private void assertAllIsTheUsers() throws IOException {
        try (Stream<Path> files = Files.walk(cluster.directory("issuer"))) {
            for (Path file : files.toList()) {
                assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(USER);
            }
        }
    }

    @Test
    void setupAndRestoreGiveTheirFilesToThatUser() throws IOException {
        String backup = home.resolve("backup").toString();
        cluster.token();
        cluster.at("issuer", "ca", "backup", backup).succeeds();
        assertAllIsTheUsers();
        RecursiveDelete.delete(cluster.directory("issuer"));
        cluster.at("issuer", "ca", "restore", backup).succeeds();
        assertAllIsTheUsers();
    }

    @Test
    void aNodeKeepsTheUserOfItsLastRun() throws IOException {
        Path lastRun = Files.writeString(state.resolve("incarnation"), "1");
        ServiceFiles.refuseRoot(state);

        Files.setAttribute(lastRun, "unix:uid", USER);
        assertThatThrownBy(() -> ServiceFiles.refuseRoot(state)).hasMessageContaining("sudo -u");
        assertAllIsTheUsers();
    }

    @Test
    void doctorFindsAFileOfRoot() throws IOException {
        assertThat(ServiceCheck.examine(cluster.config("issuer"), cluster.settings("issuer")))
                .isEmpty();
        Files.setAttribute(state.resolve("issuer/ca.key"), "unix:uid", 0);
        assertThat(ServiceCheck.examine(cluster.config("issuer"), cluster.settings("issuer")))
                .singleElement()
                .asString()
                .contains("ca.key", "chown -R");
    }
}
