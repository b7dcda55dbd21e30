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
        CommandLine.IFactory subcommands = new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return BenchmarkCommand.class.isAssignableFrom(type)
                        ? type.getDeclaredConstructor(Console.class)
                                .newInstance(RecordedConsole.piped().console())
                        : CommandLine.defaultFactory().create(type);
            }
        };
        new CommandLine(benchmark, subcommands)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs();

        assertThat(usualTime(benchmark)).isBetween(Duration.ofSeconds(30), Duration.ofMinutes(5));
    }

    private static <O> Duration usualTime(BenchmarkCommand<O, ?> benchmark) {
        return benchmark.expected(benchmark.options());
    }
}
