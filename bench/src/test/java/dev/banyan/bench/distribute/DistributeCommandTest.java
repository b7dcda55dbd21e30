package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code banyan bench distribute} with Banyan itself, and what it says where it cannot make hosts. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a script takes the place of ip")
@Tag("benchmark")
class DistributeCommandTest {
    private static final String NEEDS =
            "banyan: cannot create a network of 4 hosts, which requires root, ip and tc with tbf: ";

    /** At this rate the file takes two seconds, so that the one to be killed has a part of it then. */
    private static CommandProcess distribute(Map<String, String> environment) throws IOException {
        ProcessBuilder command = CommandProcess.of(
                "bench",
                "distribute",
                "--contestants=banyan",
                "--members=3",
                "--rate=4mbit",
                "--size=1MiB",
                "--runs=1",
                "--warm-ups=0",
                "--kill=1",
                "--json");
        command.environment().putAll(environment);
        return CommandProcess.start(command);
    }

    @Test
    void tellsHowLongAFileTakesToAllAndWhatADeathCosts() throws Exception {
        TestNetwork.assumeItCanBeMade();
        try (CommandProcess command = distribute(Map.of(TestNetwork.JVM_OPTIONS, TestNetwork.QUICK))) {
            assertThat(command.exitCode()).as(command.err()).isZero();
            JsonNode report = new ObjectMapper().readTree(command.out());

            assertThat(report.path("members").asInt()).isEqualTo(3);
            assertThat(report.path("rateBitsPerSecond").asLong()).isEqualTo(4_000_000);
            assertThat(report.path("fileBytes").asLong()).isEqualTo(1 << 20);
            // What may leave at once costs no time.
            assertThat(report.path("ratioToBound").asDouble()).isGreaterThan(0.8);
            assertThat(report.path("seconds").asDouble()).isGreaterThan(1.6);
            assertThat(report.path("secondsP50").asDouble())
                    .isPositive()
                    .isLessThanOrEqualTo(report.path("seconds").asDouble());
            assertThat(report.path("sourceCopies").asDouble()).isBetween(1.0, 3.5);
            assertThat(report.path("cpuSecondsPerGB").asDouble()).isPositive();

            assertThat(report.at("/fresh/seconds")).isEqualTo(report.path("seconds"));
            JsonNode killed = report.path("killed");
            assertThat(killed.path("members").asInt()).isEqualTo(1);
            assertThat(killed.path("runs").asInt()).isEqualTo(1);
            assertThat(killed.path("seconds").asDouble()).isPositive();
            assertThat(killed.path("ratioToUndisturbed").asDouble()).isPositive();
            // 0 where it had all by then: how long half of a file takes is measured in the first run, perhaps a slower
            // one.
            assertThat(killed.path("refetchedMost").isNumber()).isTrue();
            assertThat(killed.path("refetchedMost").asDouble()).isNotNegative();
        }
    }

    @Test
    void saysWhatItNeedsWhereThereIsNoIp(@TempDir Path empty) throws Exception {
        assertFails(empty, NEEDS + "cannot run ip: ");
    }

    @Test
    void saysWhatItNeedsWhereThisUserMayNotMakeHosts(@TempDir Path tools) throws Exception {
        Path ip = Files.writeString(tools.resolve("ip"), """
                #!/bin/sh
                [ "$2" = list ] && exit
                echo "mkdir /run/netns failed: Permission denied" >&2
                exit 1
                """);
        assertThat(ip.toFile().setExecutable(true)).isTrue();
        assertFails(tools, NEEDS + "ip netns add ", "Permission denied");
    }

    private static void assertFails(Path tools, String... why) throws Exception {
        try (CommandProcess command = distribute(Map.of("PATH", tools.toString()))) {
            assertThat(command.exitCode()).isEqualTo(1);
            assertThat(command.err()).contains(why);
            assertThat(command.out()).isEmpty();
        }
    }
}
