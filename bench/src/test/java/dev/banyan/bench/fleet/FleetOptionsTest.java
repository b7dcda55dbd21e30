package dev.banyan.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.options.Parsed;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FleetOptionsTest {
    private static FleetOptions options(String... arguments) {
        return Parsed.options(FleetOptions.class, List.of(arguments));
    }

    @Test
    void thePhasesRunInTheirOwnOrderAfterTheTree() {
        assertThat(options("--phases", "kill,file").phases()).containsExactly(Phase.TREE, Phase.FILE, Phase.KILL);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nodes=3 | --nodes must be 4 to 5000, was 3",
                "--nodes=4 | --core-nodes must be 1 to 2, was 3",
                "--nodes-per-jvm=0 | --nodes-per-jvm must be 1 to 1000, was 0",
                "--size=1KiB | --size must be at least 1MiB for the phase kill",
                "--timeout=0 | --timeout must be",
                "--dir=no/such/directory | --dir must be an existing directory",
                "--html=no/such/directory/fleet.html | --html must be a file in a writable directory"
            })
    void anInvalidOptionIsRefusedBeforeAnyNodeStarts(String argument, String message) {
        assertThatThrownBy(() -> options(argument))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
