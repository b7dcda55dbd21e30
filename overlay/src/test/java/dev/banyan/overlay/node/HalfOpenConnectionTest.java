package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class HalfOpenConnectionTest {
    @TempDir
    Path directory;

    @Test
    void coreNodesReachEachOtherAgainAfterAPartitionHasInterruptedATlsHandshake() throws IOException {
        assumeTrue(
                runInNamespace("nft list ruleset") == 0, "this user can create network namespaces and firewall rules");

        int exitCode = runInNamespace(
                "exec \"$@\"",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                HalfOpenConnection.class.getName(),
                directory.toString());

        assertThat(exitCode).as(Files.readString(directory.resolve("output"))).isZero();
    }

    private int runInNamespace(String script, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "env", "unshare", "--net", "sh", "-c", "ip link set lo up && " + script, "sh")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.command().addAll(List.of(arguments));
        return builder.start().onExit().join().exitValue();
    }
}
