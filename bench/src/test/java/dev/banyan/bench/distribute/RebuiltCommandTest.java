package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.harness.Programs;
import dev.banyan.server.CommandProcess;
import java.io.IOException;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("benchmark")
class RebuiltCommandTest {
    private static CommandProcess distribute(String arguments) throws IOException {
        ProcessBuilder command = CommandProcess.of(("bench distribute " + arguments).split(" ", -1));
        command.environment().put(TestNetwork.JVM_OPTIONS, TestNetwork.QUICK);
        return CommandProcess.start(command);
    }

    private static JsonNode results(String options) throws Exception {
        TestNetwork.assumeItCanBeMade();
        try (CommandProcess command = distribute("rebuilt --size=2MiB --json " + options)) {
            assertThat(command.exitCode()).as(command.err()).isZero();
            return new ObjectMapper().readTree(command.out()).path("results");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"send-auto", "preload-auto", "push-auto"})
    void oneCopyOfThePatchEntersASite(String contestant) throws Exception {
        JsonNode row = results("--members=3 --sites=2 --changed=200KiB --contestants=" + contestant)
                .path(0);

        assertThat(row.at("/seconds/median").asDouble()).isPositive();
        assertThat(row.at("/patch/bytes").asLong()).isBetween(200L << 10, 400L << 10);
        assertThat(row.path("patchCopiesIntoSite").asDouble()).isBetween(0.95, 1.2);
    }

    @Test
    void aPullCostsTheLayerAndRsyncOnlyTheChangedBlocks() throws Exception {
        Assumptions.assumeTrue(Programs.find("rsync").isPresent(), "rsync is not installed");
        JsonNode rows = results("--members=2 --contestants=pull,rsync");

        assertThat(rows.at("/0/bytesPerMember").asLong()).isBetween(1_700_000L, 2_500_000L);
        assertThat(rows.at("/1/bytesPerMember").asLong()).isBetween(20_000L, 300_000L);
    }

    @Test
    void aPushCostsAPatchOrElseTheLayer() throws Exception {
        JsonNode rows = results("--members=1 --contestants=push-auto,push-never");

        assertThat(rows.at("/0/bytesPerMember").asLong()).isBetween(2_000L, 300_000L);
        assertThat(rows.at("/0/patch/savings/patchBytes").asLong()).isGreaterThan(1_500_000L);
        assertThat(rows.at("/1/bytesPerMember").asLong()).isBetween(1_700_000L, 2_500_000L);
        assertThat(rows.at("/1/patch/bytes").asLong()).isZero();
    }

    @Test
    void rejectsOptionsThatItWouldIgnore() throws Exception {
        try (CommandProcess command = distribute("--members=2 rebuilt")) {
            assertThat(command.exitCode()).isEqualTo(2);
            assertThat(command.err()).contains("options must follow 'rebuilt'");
        }
    }
}
