package dev.banyan.bench.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.options.Parsed;
import dev.banyan.server.Main;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.RecordedConsole;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChaosCommandLineTest {
    private static ChaosOptions options(String... arguments) {
        return Parsed.options(ChaosOptions.class, List.of(arguments));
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
