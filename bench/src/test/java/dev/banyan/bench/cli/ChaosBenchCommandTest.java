package dev.banyan.bench.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.chaos.ChaosOptions;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.server.Main;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.RecordedConsole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ChaosBenchCommandTest {
    private static ChaosOptions options(String... arguments) {
        ChaosBenchCommand command =
                new ChaosBenchCommand(RecordedConsole.piped().console());
        new CommandLine(command).parseArgs(arguments);
        return command.options();
    }

    @Test
    void faultsAreNamedAsInTheReport() {
        assertThat(options("--faults", "power-loss,kill").faults())
                .containsExactlyInAnyOrder(FaultKind.POWER_LOSS, FaultKind.KILL);
    }

    @Test
    void onlyFaultsThatTheUserNamesAreRequired() {
        assertThat(options("--faults", "partition").faultsRequired()).isTrue();
        assertThat(options().faultsRequired()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "partion | expected one of [kill, pause, starve, power-loss, restart-all, corrupt, partition,",
                "kill pause | Separate the values of --faults with commas."
            })
    void aMistypedListOfFaultsIsExplained(String list, String message) {
        RecordedConsole console = RecordedConsole.piped();

        assertThat(Main.run(console.console(), ("bench chaos --faults " + list).split(" ", -1)))
                .isEqualTo(ExitCode.USAGE);
        assertThat(console.err()).contains(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nodes=3 | --nodes must be 4 to 32, was 3",
                "--duration=5 | --duration, in seconds, must be 30 to 21600, was 5",
                "--steady=8 | --steady must be 0 to 7, was 8",
                "--steady=1 --upgrade-from=. | omit --steady",
                "--html=no/such/directory/chaos.html | --html must be a file in a writable directory"
            })
    void anInvalidOptionIsRefusedBeforeAnyNodeStarts(String arguments, String message) {
        assertThatThrownBy(() -> options(arguments.split(" ", -1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
