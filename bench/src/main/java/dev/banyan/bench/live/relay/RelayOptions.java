package dev.banyan.bench.live.relay;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench relay}. */
@Command(
        name = "relay",
        description = {
            "Measure the CPU cost of relaying messages.",
            "Measures the CPU seconds per GB received of three relays in turn: Banyan, a plain relay on"
                    + " blocking NIO channels (nio), and a plain relay on Netty (netty).",
            "In the JSON output, cpuToNio is the median ratio of Banyan's CPU time to that of nio in the"
                    + " same round, for the worst combination of message size and fan-out."
        },
        footer = {"banyan bench relay", "banyan bench relay --size 1KiB --fan-out 2,4"})
public record RelayOptions(
        @Option(
                names = "--rounds",
                defaultValue = "3",
                description = "Measurements per system and combination (default: ${DEFAULT-VALUE}).")
        int rounds,

        @Option(
                names = "--seconds",
                paramLabel = "S",
                defaultValue = "2",
                description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
        double seconds,

        @Option(
                names = "--contestants",
                paramLabel = "NAME",
                split = ",",
                description = "Systems to measure, in this order (default: banyan,nio,netty; --full adds banyan-tls,"
                        + " which uses TLS links).")
        List<String> contestants,

        @Option(
                names = "--full",
                description = "Measure all combinations of 64 KiB, 1 KiB and 100 bytes with fan-out 1, 2 and 4.")
        boolean full,

        @Option(
                names = "--size",
                paramLabel = "BYTES",
                split = ",",
                description = "Message sizes to measure, 16 to 1MiB.")
        List<Integer> sizes,

        @Option(
                names = "--fan-out",
                split = ",",
                description = "Fan-outs to measure, 1 to 16; with --size, all combinations are measured.")
        List<Integer> fanOuts)
        implements BenchOptions {
    /** A plain relay on blocking NIO channels, which is the baseline. */
    public static final String NIO = "nio";

    /** A plain relay on Netty. */
    public static final String NETTY = "netty";

    /** Banyan nodes with unencrypted links. */
    public static final String BANYAN = "banyan";

    /** Banyan nodes with TLS links. */
    public static final String BANYAN_TLS = "banyan-tls";

    private static final List<String> CONTESTANTS = List.of(BANYAN, BANYAN_TLS, NIO, NETTY);
    private static final double MEASUREMENT_OVERHEAD_SECONDS = 0.8;

    /** The estimated warm-up for the first cell, averaged over the contestants. Banyan's is by far the longest. */
    private static final double FIRST_WARM_UP_SECONDS = 45;

    private static final double LATER_WARM_UP_SECONDS = 8;

    /** A cell of the report: one combination of message size and fan-out (the relay's number of children). */
    public record CellKey(int sizeBytes, int fanOut) {}

    static final List<CellKey> DEFAULT_CELLS =
            List.of(new CellKey(65_536, 1), new CellKey(65_536, 4), new CellKey(1024, 1));
    static final List<CellKey> FULL_CELLS = combinations(List.of(65_536, 1024, 100), List.of(1, 2, 4));

    public RelayOptions {
        if (contestants.isEmpty()) {
            contestants = CONTESTANTS.stream()
                    .filter(name -> full || !name.equals(BANYAN_TLS))
                    .toList();
        }
        sizes.forEach(Require::messageSize);
        fanOuts.forEach(fanOut -> Require.between("--fan-out", 1, 16, fanOut));
        if (rounds < 1) {
            throw new IllegalArgumentException("--rounds must be at least 1, was " + rounds);
        }
        Require.measurementSeconds(seconds);
        for (String contestant : contestants) {
            if (!CONTESTANTS.contains(contestant)) {
                throw new IllegalArgumentException(
                        "--contestants must be chosen from " + CONTESTANTS + ", was " + contestant);
            }
        }
    }

    /** Returns the combinations to measure, in the order of the report. */
    List<CellKey> cells() {
        List<CellKey> defaults = full ? FULL_CELLS : DEFAULT_CELLS;
        if (sizes.isEmpty() && fanOuts.isEmpty()) {
            return defaults;
        }
        return combinations(
                sizes.isEmpty()
                        ? defaults.stream().map(CellKey::sizeBytes).distinct().toList()
                        : sizes,
                fanOuts.isEmpty()
                        ? defaults.stream().map(CellKey::fanOut).distinct().toList()
                        : fanOuts);
    }

    private static List<CellKey> combinations(List<Integer> sizes, List<Integer> fanOuts) {
        return sizes.stream()
                .flatMap(size -> fanOuts.stream().map(fanOut -> new CellKey(size, fanOut)))
                .toList();
    }

    Duration measurementTime() {
        return BenchOptions.ofSeconds(seconds);
    }

    @Override
    public Duration expectedTime() {
        int cells = cells().size();
        double warmUps = FIRST_WARM_UP_SECONDS + (cells - 1) * LATER_WARM_UP_SECONDS;
        return BenchOptions.ofSeconds(
                contestants.size() * (warmUps + (seconds + MEASUREMENT_OVERHEAD_SECONDS) * cells * rounds));
    }
}
