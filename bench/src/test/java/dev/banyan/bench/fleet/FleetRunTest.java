package dev.banyan.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.distribute.TestNetwork;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code banyan bench fleet} with a few nodes. */
@Tag("benchmark")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class FleetRunTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Pattern PID = Pattern.compile("\\(pid (\\d+)\\)");

    @TempDir
    private Path work;

    @TempDir
    private Path output;

    private Process bench;

    private void start(String... options) throws IOException {
        ProcessBuilder command = CommandProcess.of(Stream.concat(
                        Stream.of("bench", "fleet", "--json", "--core-nodes=1", "--size=1MiB", "--dir=" + work),
                        Stream.of(options))
                .toArray(String[]::new));
        command.environment().put(TestNetwork.JVM_OPTIONS, TestNetwork.QUICK);
        bench = command.redirectOutput(output.resolve("out").toFile())
                .redirectError(output.resolve("err").toFile())
                .start();
    }

    @AfterEach
    void endTheBenchmark() {
        bench.destroyForcibly();
    }

    private String err() throws IOException {
        return Files.readString(output.resolve("err"));
    }

    private JsonNode report(int exitCode) throws IOException, InterruptedException {
        assertThat(bench.waitFor()).as(err()).isEqualTo(exitCode);
        return new ObjectMapper().readTree(output.resolve("out").toFile());
    }

    /** Returns the JVMs of the fleet that still run. One that has ended but is not reaped yet has no command. */
    private List<String> survivors() throws IOException {
        return PID.matcher(err())
                .results()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.group(1))).stream())
                .flatMap(process -> process.info().command().stream())
                .toList();
    }

    @Test
    void edgesWithTlsReceiveFilesAlsoWhenTheRootIsKilled() throws Exception {
        Path page = output.resolve("fleet.html");
        start("--nodes=8", "--tls", "--phases=file,idle,kill", "--settle=0", "--idle=1", "--html=" + page);

        JsonNode report = report(0);

        assertThat(report.path("phases").findValuesAsText("status")).hasSize(4).containsOnly("passed");
        assertThat(report.at("/phases/1/figures/recipients").asInt()).isEqualTo(7);
        assertThat(report.at("/phases/1/figures/sourceCopies").asDouble()).isGreaterThanOrEqualTo(1);
        assertThat(report.at("/phases/2/figures/socketsMedian").asDouble()).isGreaterThanOrEqualTo(1);
        assertThat(report.at("/phases/3/figures/killed").asInt()).isEqualTo(2);
        assertThat(report.at("/phases/3/figures/recipients").asInt()).isEqualTo(5);
        assertThat(report.at("/socketPeak/node").asText()).startsWith("edge-");
        assertThat(page).content().contains("in the largest tree", "open sockets", "including the root edge-1");
        assertThat(survivors()).isEmpty();
        assertThat(work).isEmptyDirectory();
    }

    @Test
    void halfOfTheNodesCatchUpOnADurableTopic() throws Exception {
        start("--nodes=8", "--phases=durable");

        JsonNode figures = report(0).at("/phases/1/figures");

        assertThat(figures.path("names").asInt()).isEqualTo(8);
        assertThat(figures.path("away").asInt()).isEqualTo(4);
        assertThat(figures.path("plainMessages").asInt()).isPositive();
    }

    @Test
    void aFleetWithoutFaultsLogsNoWarnings() throws Exception {
        start("--nodes=8", "--phases=members,file,topic,state,deploy,idle", "--settle=0", "--idle=1", "--keep");

        JsonNode report = report(0);

        List<String> lines = new ArrayList<>();
        try (Stream<Path> logs = Files.list(Path.of(report.path("directory").asText(), "logs"))) {
            for (Path log : logs.toList()) {
                lines.addAll(Files.readAllLines(log));
            }
        }
        assertThat(lines).noneMatch(line -> line.contains(" WARN ") || line.contains(" ERROR "));
    }

    @Test
    void aTimeoutFailsTheRunAndSkipsTheOtherPhases() throws Exception {
        // Three JVMs cannot start and find each other in one second.
        start("--nodes=4", "--phases=file", "--timeout=1s");

        assertThat(report(1).path("phases").findValuesAsText("status")).containsExactly("failed", "skipped");
        assertThat(err()).contains("the phase tree failed: ");
        assertThat(work).isEmptyDirectory();
    }

    @Test
    void standaloneNodesWorkAndLeaveNothingBehindWhenTheBenchmarkIsKilled() throws Exception {
        start("--nodes=4", "--nodes-per-jvm=1", "--phases=members,file,topic,state,deploy,idle", "--settle=1h");
        await().atMost(PATIENCE).until(() -> err().contains("banyan: state ") || !bench.isAlive());
        assertThat(err()).contains("members passed", "file passed", "topic passed", "state passed");
        assertThat(survivors()).hasSize(4);

        bench.destroyForcibly();

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(survivors()).isEmpty();
            assertThat(work).isEmptyDirectory();
        });
    }
}
