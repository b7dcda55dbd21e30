package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.server.CommandProcess;
import dev.banyan.sim.NetworkShape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("benchmark")
class NetworksCommandTest {
    private static CommandProcess networks(String options, String... more) throws IOException {
        ProcessBuilder command = CommandProcess.of(("bench distribute networks " + options).split(" ", -1));
        command.command().addAll(List.of(more));
        command.environment().put(TestNetwork.JVM_OPTIONS, TestNetwork.QUICK);
        return CommandProcess.start(command);
    }

    @Test
    void stopsAPeerAtItsLimit(@TempDir Path directory) throws Exception {
        Path chart = directory.resolve("chart.svg");
        TestNetwork.assumeItCanBeMade();
        try (CommandProcess command = networks("--shapes=equal --size=2MiB --contestants=star", "--chart=" + chart)) {
            assertThat(command.exitCode()).as(command.err()).isZero();
            assertThat(command.out()).containsPattern("equal, star +0.8 +over ").contains("(1 stopped)");
            assertThat(chart).content().contains("Equal links", "Plain copies over ");
        }
    }

    @Test
    void aWrongCopyFailsTheRun() throws IOException {
        TestNetwork.assumeItCanBeMade();
        NetworkShape shape = NetworkShape.random(1, 2);
        try (HostNetwork underlay = new HostNetwork(2);
                Harness harness = new Harness()) {
            Path original = Files.writeString(harness.scratch().resolve("file"), "right");
            Path copy = Files.writeString(harness.scratch().resolve("copy"), "wrong");
            TimedTransfer transfer =
                    new TimedTransfer(shape, new ShapedNetwork(shape, underlay, harness), new Distributor() {
                        @Override
                        public long send(Path file) {
                            return System.nanoTime();
                        }

                        @Override
                        public Optional<Path> completedCopy(int host) {
                            return Optional.of(copy);
                        }
                    });

            assertThatThrownBy(() -> transfer.run(original, () -> 1)).hasMessageContaining("differs from the original");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--shapes=round, --shapes must be chosen from equal",
        "--contestants=mixed, --baseline",
        "--seed=7, require --random",
        "--chart=., --chart must be a file in a writable directory",
        "--peer-limit=NaN, --peer-limit must be"
    })
    void rejectsInvalidOptions(String options, String message) throws Exception {
        try (CommandProcess command = networks(options)) {
            assertThat(command.exitCode()).isEqualTo(2);
            assertThat(command.err()).contains(message);
        }
    }
}
