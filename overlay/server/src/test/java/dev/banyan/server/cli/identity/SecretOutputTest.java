package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class SecretOutputTest {
    @TempDir
    static Path root;

    private static TokenCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = new TokenCluster(root).init();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @DisabledOnOs(OS.WINDOWS)
    @CsvSource({
        "token create -q, rw-------",
        "ca backup -, rw-------",
        "console, rw-------",
        "access create ci --names=shop --all-members --can=deploy --set=banyan.remote.port=7443, rw-------",
        "token list --json, rw-r--r--"
    })
    void aFileThatReceivesASecretBecomesPrivate(String command, String permissions) throws Exception {
        Path file = Files.createTempFile(root, "output", "");
        Permissions.set(file, "rw-r--r--");
        ProcessBuilder builder = CommandProcess.of(command.split(" ", -1)).redirectOutput(file.toFile());
        builder.command().add("--node=" + cluster.config("issuer"));

        try (CommandProcess process = CommandProcess.start(builder)) {
            assertThat(process.exitCode()).as(process.err()).isZero();
        }

        assertThat(file).isNotEmptyFile();
        assertThat(Permissions.of(file)).isEqualTo(permissions);
    }

    @Test
    void thePrintedJoinCommandPassesTheTokenOnStdinAndIsItselfAToken() {
        String printed = cluster.at("issuer", "token", "create", "--name", "web")
                .succeeds()
                .out()
                .strip();

        assertThat(printed).matches("echo banyan1\\.\\S+ \\| \\S*banyan join - --name web");
        assertThat(printed).contains(JoinToken.parse(printed).text() + " ");
    }
}
