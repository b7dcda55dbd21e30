package dev.banyan.bench.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.RecordedConsole;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class BenchmarkDefaultsTest {
    static Stream<BenchmarkCommand<?, ?>> benchmarks() {
        Console console = RecordedConsole.piped().console();
        return Stream.of(
                new DistributeBenchCommand(console),
                new ReceiveBenchCommand(console),
                new RelayBenchCommand(console),
                new FanoutBenchCommand(console),
                new NodeBenchCommand(console),
                new FleetBenchCommand(console),
                new RepairBenchCommand(console),
                new OverloadBenchCommand(console));
    }

    @ParameterizedTest
    @MethodSource("benchmarks")
    void withoutOptionsABenchmarkEndsWithinFiveMinutes(BenchmarkCommand<?, ?> benchmark) {
        new CommandLine(benchmark).setCaseInsensitiveEnumValuesAllowed(true).parseArgs();

        assertThat(usualTime(benchmark)).isBetween(Duration.ofSeconds(30), Duration.ofMinutes(5));
    }

    private static <O> Duration usualTime(BenchmarkCommand<O, ?> benchmark) {
        return benchmark.expected(benchmark.options());
    }
}
