package dev.banyan.bench.live.fetch;

import dev.banyan.bench.harness.Programs;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench fetch}. */
@Command(
        name = "fetch",
        description = {
            "Measure downloads, sends and image pulls on a fast link.",
            "Runs standalone nodes and the real commands on loopback, each next to a baseline, after one warm-up."
                    + " 'get' needs nginx, curl, openssl and cmp; 'ranges' needs nginx, curl and cmp; 'send' needs cmp;"
                    + " 'image' needs docker-registry and skopeo."
                    + " A case whose programs are missing is skipped.",
            "Files are written to a memory file system if there is one, which needs room for five times SIZE."
        },
        footer = {"banyan bench fetch", "banyan bench fetch --cases get,send --size 512MiB"})
public record FetchBenchOptions(
        @Option(
                names = "--cases",
                paramLabel = "CASE",
                split = ",",
                defaultValue = "get,send,ranges,image",
                description = "The cases to measure (default: ${DEFAULT-VALUE}).")
        List<Case> cases,

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                defaultValue = "2000000000",
                description = "File size, 1MiB to 16GiB; 'ranges' uses half of it (default: ${DEFAULT-VALUE}).")
        long sizeBytes,

        @Option(
                names = "--layers",
                defaultValue = "120",
                description = "Layers of 100 kB in the image, 1 to 1000 (default: ${DEFAULT-VALUE}).")
        int layers,

        @Option(
                names = "--rounds",
                defaultValue = "3",
                description = "Measurements per case, 1 to 100 (default: ${DEFAULT-VALUE}).")
        int rounds)
        implements BenchOptions {
    private static final double ESTIMATED_STARTUP_SECONDS = 30;
    private static final double ESTIMATED_BYTES_PER_SECOND = 80e6;

    /** A group of related measurements, with the programs that they need. */
    public enum Case {
        GET("nginx curl openssl cmp"),
        SEND("cmp"),
        RANGES("nginx curl cmp"),
        IMAGE("docker-registry skopeo");

        private final String programs;

        Case(String programs) {
            this.programs = programs;
        }

        /** Returns the programs that this case needs and that are not installed. */
        public List<String> missingPrograms() {
            return Stream.of(programs.split(" "))
                    .filter(name -> Programs.find(name).isEmpty())
                    .toList();
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public FetchBenchOptions {
        cases = cases.stream().distinct().toList();
        Require.between("--size", 1 << 20, 16L << 30, sizeBytes);
        Require.between("--layers", 1, 1000, layers);
        Require.between("--rounds", 1, 100, rounds);
    }

    @Override
    public Duration expectedTime() {
        return BenchOptions.ofSeconds(
                cases.size() * (ESTIMATED_STARTUP_SECONDS + (rounds + 1) * sizeBytes / ESTIMATED_BYTES_PER_SECOND));
    }
}
