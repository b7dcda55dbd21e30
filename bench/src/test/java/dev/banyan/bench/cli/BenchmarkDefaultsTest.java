package dev.banyan.bench.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class BenchmarkDefaultsTest {
    @ParameterizedTest
    @ValueSource(strings = {"distribute", "receive", "relay", "fanout", "node", "fleet", "repair", "overload"})
    void withoutOptionsABenchmarkEndsWithinFiveMinutes(String name) {
        CommandLine bench = new CommandLine(new BenchCommand()).setCaseInsensitiveEnumValuesAllowed(true);
        bench.parseArgs(name);
        BenchmarkCommand<?, ?> benchmark = bench.getSubcommands().get(name).getCommand();

        assertThat(benchmark.validatedOptions().expectedTime())
                .isBetween(Duration.ofSeconds(30), Duration.ofMinutes(5));
    }
}
