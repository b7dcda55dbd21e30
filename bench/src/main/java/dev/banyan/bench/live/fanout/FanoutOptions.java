package dev.banyan.bench.live.fanout;

import dev.banyan.bench.options.BenchOptions;
import dev.banyan.bench.options.Require;
import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of {@code banyan bench fanout}. */
@Command(
        name = "fanout",
        description = {
            "Measure topic throughput and latency.",
            "One publisher sends messages to many subscriber processes over Banyan, a plain tree of TCP"
                    + " sockets, JGroups and NATS in turn. NATS is measured only if nats-server is installed.",
            "Without --rate, the publisher runs as fast as the slowest subscriber, and latency is measured"
                    + " from the time of publishing. With --rate, it is measured from the time at which the message was"
                    + " due."
        },
        footer = {
            "banyan bench fanout",
            "# Measure latency at a fixed rate",
            "banyan bench fanout --rate 10000 --size 1KiB"
        })
public record FanoutOptions(
        @Option(
                names = "--subscribers",
                defaultValue = "7",
                description = "Number of subscriber processes, 1 to 64 (default: ${DEFAULT-VALUE}).")
        int subscribers,

        @Option(
                names = "--size",
                paramLabel = "BYTES",
                defaultValue = "100",
                description = "Message size in bytes, 16 to 1MiB (default: ${DEFAULT-VALUE}).")
        int sizeBytes,

        @Option(
                names = "--rate",
                defaultValue = "0",
                description = "Messages per second, or 0 for as fast as possible (default: ${DEFAULT-VALUE}).")
        long rate,

        @Option(
                names = "--window",
                paramLabel = "MESSAGES",
                description = "Maximum number of messages by which the publisher may lead the slowest subscriber, or"
                        + " 0 for each system's own limit (default: 1000; with --rate: 0).")
        @Nullable
        Integer aheadMax,

        @Option(
                names = "--fan-out",
                paramLabel = "F",
                defaultValue = "4",
                description = "Maximum number of children per node in Banyan's tree and the TCP tree, 1 to 16"
                        + " (default: ${DEFAULT-VALUE}).")
        int fanOut,

        @Option(
                names = "--rounds",
                defaultValue = "3",
                description = "Measurements per system (default: ${DEFAULT-VALUE}).")
        int rounds,

        @Option(
                names = {"--seconds", "--duration"},
                paramLabel = "S",
                defaultValue = "4",
                description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
        double seconds,

        @Option(
                names = "--first-warm-up",
                paramLabel = "S",
                defaultValue = "0",
                description = "Before the first warm-up, wait up to S seconds for JIT compilation to settle, which"
                        + " can take 240 s (default: ${DEFAULT-VALUE}).")
        double jitWaitSeconds,

        @Option(
                names = "--warm-up",
                paramLabel = "TIME",
                description = "Warm-up time of new JVMs; later warm-ups last at most 3s"
                        + " (default: 15s; with --first-warm-up: 3s).")
        @Nullable
        Duration warmUp,

        @Option(
                names = "--warm-up-rate",
                defaultValue = "0",
                description =
                        "Messages per second during the first warm-up, or 0 for the measured rate. Use it to measure warm JVMs at a low --rate (default: ${DEFAULT-VALUE}).")
        long warmUpRate,

        @Option(
                names = "--contestants",
                paramLabel = "NAME",
                split = ",",
                defaultValue = "banyan,tcp-tree,jgroups,nats",
                description =
                        "Systems to measure, in this order; aeron, pekko, banyan-durable, banyan-tls, banyan-signed and nats-jetstream are also available (default:"
                                + " ${DEFAULT-VALUE}).")
        List<String> contestantLabels,

        @Option(
                names = "--tuned",
                description =
                        "Give all JVMs the options and the class archive of 'banyan node', and not the default options of an application.")
        boolean tuned,

        @Option(
                names = "--restart",
                description = "Start new JVMs for every round, instead of reusing those of the first round.")
        boolean restart,

        @Option(
                names = "--link-rate",
                paramLabel = "RATE",
                description =
                        "Run each process in a network namespace with this bandwidth, such as 40mbit. Requires root.")
        Optional<String> linkRateText)
        implements BenchOptions {
    /** The estimated time for the processes of a contestant (a measured system) to start and connect. */
    private static final double START_SECONDS = 8;

    private static final double MEASUREMENT_OVERHEAD_SECONDS = 0.5;
    private static final int DEFAULT_AHEAD_MAX = 1000;
    private static final long RATE_MAX = 10_000_000;
    private static final Duration DEFAULT_WARM_UP = Duration.ofSeconds(15);

    /** The longest warm-up in later rounds, and the default of the first if {@code --first-warm-up} is set. */
    private static final Duration SHORT_WARM_UP = Duration.ofSeconds(3);

    public FanoutOptions {
        Require.distinctContestants(
                contestantLabels.stream().map(Contestant::of).toList());
        linkRateText.ifPresent(BitRate::parse);
        Require.between("--subscribers", 1, 64, subscribers);
        Require.messageSize(sizeBytes);
        Require.between("--fan-out", 1, 16, fanOut);
        Require.between("--rate", 0, RATE_MAX, rate);
        Require.between("--warm-up-rate", 0, RATE_MAX, warmUpRate);
        if (aheadMax != null) {
            // A subscriber can track at most 2^24 sequence numbers beyond a missing one.
            Require.between("--window", 0, 1 << 24, aheadMax);
        }
        Require.between("--rounds", 1, Integer.MAX_VALUE, rounds);
        Require.measurementSeconds(seconds);
        if (jitWaitSeconds < 0) {
            throw new IllegalArgumentException("--first-warm-up must not be negative, was " + jitWaitSeconds);
        }
    }

    List<Contestant> contestants() {
        return contestantLabels.stream().map(Contestant::of).toList();
    }

    Pace pace() {
        return new Pace(rate, Objects.requireNonNullElse(aheadMax, rate == 0 ? DEFAULT_AHEAD_MAX : 0));
    }

    WarmUps warmUps() {
        Duration first = Objects.requireNonNullElse(warmUp, jitWaitSeconds == 0 ? DEFAULT_WARM_UP : SHORT_WARM_UP);
        Duration later = first.compareTo(SHORT_WARM_UP) < 0 ? first : SHORT_WARM_UP;
        return new WarmUps(BenchOptions.ofSeconds(jitWaitSeconds), first, later, warmUpRate);
    }

    Duration measurementTime() {
        return BenchOptions.ofSeconds(seconds);
    }

    /** Returns the bandwidth of each process; empty for the loopback interface. */
    Optional<BitRate> linkRate() {
        return linkRateText.map(BitRate::parse);
    }

    @Override
    public Duration expectedTime() {
        double laterWarmUpSeconds = warmUps().later().toMillis() / 1e3;
        double startSeconds = START_SECONDS + jitWaitSeconds + warmUps().first().toMillis() / 1e3 - laterWarmUpSeconds;
        double roundSeconds = laterWarmUpSeconds + seconds + MEASUREMENT_OVERHEAD_SECONDS;
        return BenchOptions.ofSeconds(
                contestantLabels.size() * ((restart ? rounds : 1) * startSeconds + rounds * roundSeconds));
    }
}
