package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Contestants;
import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.sim.NetworkShape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench distribute networks}. */
@Command(
        name = "networks",
        description = {
            "Measure file distribution over unequal links.",
            "Sends a file on emulated networks, and compares the time with the lower bound. The systems are new Banyan nodes"
                    + " (banyan), BitTorrent (aria2) and one copy per recipient (star). With --baseline, another build runs on"
                    + " all hosts (baseline) and on every second host (mixed).",
            "Requires root, ip, curl and a kernel with VXLAN and CUBIC. Exits with 1 if a copy is wrong or Banyan does not finish."
        },
        footer = {
            "sudo banyan bench distribute networks",
            "sudo banyan bench distribute networks --random 20 --seed 100 --concurrent",
            "sudo banyan bench distribute networks --shapes equal --baseline /opt/banyan"
        })
public record NetworksOptions(
        @Option(
                names = "--shapes",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Named networks: equal, asymmetric, slow-member, becomes-slow, long-lossy (default: all, or none with --random).")
        List<String> shapeNames,

        @Option(
                names = "--random",
                defaultValue = "0",
                description = "Number of random networks of 6 to 8 hosts, 0 to 1000 (default: ${DEFAULT-VALUE}).")
        int randomCount,

        @Option(
                names = "--seed",
                defaultValue = "1",
                description =
                        "Seed of the first random network; the others have the following seeds (default: ${DEFAULT-VALUE}).")
        long firstSeed,

        @Option(names = "--changing", description = "Change some rates of the random networks in mid-transfer.")
        boolean changing,

        @Option(
                names = "--size",
                paramLabel = "SIZE",
                description = "File size, up to 256MiB (default: depends on the network).")
        @Nullable
        Long sizeBytes,

        @Option(
                names = "--contestants",
                paramLabel = "NAME",
                split = ",",
                description =
                        "Systems to measure: banyan, mixed, baseline, aria2, star (default: all that are available).")
        List<String> toolLabels,

        @Option(
                names = "--build",
                paramLabel = "DIR",
                description = "Checkout or unpacked archive to measure (default: this one).")
        Optional<Path> build,

        @Option(
                names = "--baseline",
                paramLabel = "DIR",
                description = "Checkout or unpacked archive to compare with, 0.3.0 or later.")
        Optional<Path> baseline,

        @Option(
                names = "--peer-limit",
                paramLabel = "FACTOR",
                defaultValue = "2",
                description =
                        "Stop aria2 and star at this multiple of the bound, 1 to 100, but not before Banyan's time (default: ${DEFAULT-VALUE}).")
        double peerLimit,

        @Option(
                names = "--concurrent",
                description =
                        "Run the systems at the same time, each on its own copy of the network. They then share the CPU.")
        boolean concurrent,

        @Option(
                names = "--chart",
                paramLabel = "FILE",
                description = "Also write the times as an SVG bar chart to this file.")
        @Nullable
        Path chart)
        implements BenchOptions {
    private static final List<Integer> RANDOM_HOST_COUNTS = List.of(6, 7, 8);
    private static final double STARTUP_SECONDS_PER_TOOL = 8;
    private static final double TYPICAL_RATIO_TO_LOWER_BOUND = 2;

    /** A distribution system to measure; the command line calls it a contestant. */
    public enum Tool {
        BANYAN,
        /** The hosts with an odd index run the {@code --baseline} build, and the others the measured build. */
        MIXED,
        /** All hosts run the baseline build. */
        BASELINE,
        ARIA2,
        /** The source sends a copy to each recipient, all at once. */
        STAR;

        /** Returns the name on the command line and in reports. */
        public String label() {
            return Contestants.label(this);
        }

        /** Returns whether this tool is not a build of Banyan. */
        public boolean isThirdParty() {
            return this == ARIA2 || this == STAR;
        }

        private boolean needsBaseline() {
            return this == MIXED || this == BASELINE;
        }

        /** Returns the tool with this label, or throws an {@link IllegalArgumentException}. */
        public static Tool of(String label) {
            return Contestants.parse(Tool.class, label);
        }

        /** Returns the tools that can run: aria2 must be installed, and mixed and baseline need a baseline build. */
        public static List<Tool> available(boolean hasBaseline) {
            return Stream.of(values())
                    .filter(tool -> tool == ARIA2
                            ? SwarmHost.isInstalled(Contestant.ARIA2)
                            : hasBaseline || !tool.needsBaseline())
                    .toList();
        }
    }

    public NetworksOptions {
        Require.writable("--chart", chart);
        Require.between("--random", 0, 1000, randomCount);
        if (randomCount == 0 && (changing || firstSeed != 1)) {
            throw new IllegalArgumentException("--seed and --changing require --random");
        }
        shapeNames.forEach(NetworksOptions::predefinedShape);
        if (sizeBytes != null) {
            Require.between("--size", 1, 256 << 20, sizeBytes);
        }
        if (toolLabels.isEmpty()) {
            toolLabels = Tool.available(baseline.isPresent()).stream()
                    .map(Tool::label)
                    .toList();
        }
        if (toolLabels.stream().map(Tool::of).toList().stream().anyMatch(Tool::needsBaseline) != baseline.isPresent()) {
            throw new IllegalArgumentException(
                    "--baseline and the contestants 'baseline' or 'mixed' require each other");
        }
        if (!(peerLimit >= 1 && peerLimit <= 100)) {
            throw new IllegalArgumentException("--peer-limit must be 1 to 100, was " + peerLimit);
        }
    }

    /** Returns the tools without duplicates, Banyan first. */
    List<Tool> tools() {
        return toolLabels.stream().map(Tool::of).distinct().sorted().toList();
    }

    /** Returns the named networks, followed by the random ones. */
    List<NetworkShape> shapes() {
        Stream<NetworkShape> named = shapeNames.isEmpty() && randomCount == 0
                ? NetworkShape.predefined().stream()
                : shapeNames.stream().map(NetworksOptions::predefinedShape);
        return Stream.concat(named, IntStream.range(0, randomCount).mapToObj(i -> randomShape(firstSeed + i)))
                .map(shape -> sizeBytes == null ? shape : shape.withFileBytes(sizeBytes))
                .toList();
    }

    private NetworkShape randomShape(long seed) {
        int hostCount = RANDOM_HOST_COUNTS.get(Math.floorMod(seed, RANDOM_HOST_COUNTS.size()));
        return changing ? NetworkShape.randomChanging(seed, hostCount) : NetworkShape.random(seed, hostCount);
    }

    private static NetworkShape predefinedShape(String name) {
        List<String> names =
                NetworkShape.predefined().stream().map(NetworkShape::name).toList();
        if (!names.contains(name)) {
            throw new IllegalArgumentException(
                    "--shapes must be chosen from " + String.join(", ", names) + ", was " + name);
        }
        return NetworkShape.predefined().get(names.indexOf(name));
    }

    @Override
    public Duration expectedTime() {
        int toolCount = tools().size();
        return BenchOptions.ofSeconds(shapes().stream()
                .mapToDouble(shape -> STARTUP_SECONDS_PER_TOOL * toolCount
                        + TYPICAL_RATIO_TO_LOWER_BOUND * shape.lowerBoundSeconds() * (concurrent ? 1 : toolCount))
                .sum());
    }
}
