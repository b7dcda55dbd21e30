package dev.banyan.bench.cli;

import dev.banyan.bench.live.Summary;
import dev.banyan.bench.live.Watcher;
import dev.banyan.bench.live.fanout.Conditions;
import dev.banyan.bench.live.fanout.Contestant;
import dev.banyan.bench.live.fanout.FanoutBench;
import dev.banyan.bench.live.fanout.FanoutOptions;
import dev.banyan.bench.live.fanout.FanoutReport;
import dev.banyan.bench.live.fanout.Pace;
import dev.banyan.bench.live.fanout.WarmUps;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Columns;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.config.BitRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan bench fanout}: one publisher, many subscribers, Banyan and others in turn. */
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
final class FanoutBenchCommand extends BenchmarkCommand<FanoutOptions, FanoutReport> {
    /** Until the processes of a contestant know each other. */
    private static final double START_SECONDS = 8;
    /** The time that a turn takes beyond its warm-up and its window. */
    private static final double TURN_SECONDS = 0.5;

    private static final int USUAL_WINDOW = 1000;
    private static final Duration USUAL_WARM_UP = Duration.ofSeconds(15);
    /** The processes of later rounds have run before, and so have those whose compilers rest. */
    private static final Duration SHORT_WARM_UP = Duration.ofSeconds(3);

    @Option(
            names = "--subscribers",
            paramLabel = "N",
            defaultValue = "7",
            description = "Number of subscriber processes, 1 to 64 (default: ${DEFAULT-VALUE}).")
    private int subscribers;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            defaultValue = "100",
            converter = MessageSizeConverter.class,
            description = "Message size in bytes, 16 to 1MiB (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "0",
            description = "Messages per second, or 0 for as fast as possible (default: ${DEFAULT-VALUE}).")
    private long rate;

    @Option(
            names = "--window",
            paramLabel = "MESSAGES",
            description = "Maximum number of messages by which the publisher may lead the slowest subscriber, or"
                    + " 0 for each system's own limit (default: 1000; with --rate: 0).")
    private @Nullable Integer window;

    @Option(
            names = "--fan-out",
            paramLabel = "F",
            defaultValue = "4",
            description = "Maximum number of children per node in Banyan's tree and the TCP tree, 1 to 16"
                    + " (default: ${DEFAULT-VALUE}).")
    private int fanOut;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Measurements per system (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = {"--seconds", "--duration"},
            paramLabel = "S",
            defaultValue = "4",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--first-warm-up",
            paramLabel = "S",
            defaultValue = "0",
            description = "Before the first warm-up, wait up to S seconds for JIT compilation to settle, which"
                    + " can take 240 s (default: ${DEFAULT-VALUE}).")
    private double firstWarmUp;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = SecondsConverter.class,
            description = "Warm-up time of new JVMs; later warm-ups last at most 3s"
                    + " (default: 15s; with --first-warm-up: 3s).")
    private @Nullable Duration warmUp;

    @Option(
            names = "--warm-up-rate",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Messages per second during the first warm-up, or 0 for the measured rate. Use it to measure warm JVMs at a low --rate (default: ${DEFAULT-VALUE}).")
    private long warmUpRate;

    @Option(
            names = "--contestants",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "banyan,tcp-tree,jgroups,nats",
            description =
                    "Systems to measure, in this order; aeron, pekko, banyan-durable, banyan-tls, banyan-signed and nats-jetstream are also available (default:"
                            + " ${DEFAULT-VALUE}).")
    private List<String> contestants = List.of();

    @Option(
            names = "--tuned",
            description =
                    "Give all JVMs the options and the class archive of 'banyan node', and not the default options of an application.")
    private boolean tuned;

    @Option(
            names = "--restart",
            description = "Start new JVMs for every round, so that each round measures a start and the first minute.")
    private boolean restart;

    @Option(
            names = "--link-rate",
            paramLabel = "RATE",
            description = "Run each process in a network namespace with this bandwidth, such as 40mbit. Requires root.")
    private @Nullable String linkRate;

    FanoutBenchCommand(Console console) {
        super(console);
    }

    @Override
    FanoutOptions options() {
        return new FanoutOptions(
                contestants.stream().map(Contestant::of).toList(),
                subscribers,
                size,
                new Pace(rate, window()),
                fanOut,
                rounds,
                warmUps(),
                seconds(seconds),
                new Conditions(tuned, restart, Optional.ofNullable(linkRate).map(BitRate::parse)));
    }

    private int window() {
        if (window != null) {
            return window;
        }
        return rate == 0 ? USUAL_WINDOW : 0;
    }

    private WarmUps warmUps() {
        Duration first = warmUp != null ? warmUp : firstWarmUp == 0 ? USUAL_WARM_UP : SHORT_WARM_UP;
        return new WarmUps(
                seconds(firstWarmUp), first, first.compareTo(SHORT_WARM_UP) < 0 ? first : SHORT_WARM_UP, warmUpRate);
    }

    @Override
    Duration expected(FanoutOptions options) {
        WarmUps warmUps = options.warmUps();
        double first = warmUps.compilersRestMax()
                        .plus(warmUps.first())
                        .minus(warmUps.later())
                        .toMillis()
                / MILLIS;
        double turn = warmUps.later().plus(options.window()).toMillis() / MILLIS + TURN_SECONDS;
        int starts = options.conditions().restarts() ? options.rounds() : 1;
        return seconds(options.contestants().size() * (starts * (START_SECONDS + first) + options.rounds() * turn));
    }

    @Override
    FanoutReport measure(FanoutOptions options, Watcher watcher) {
        return new FanoutBench(options, watcher).run();
    }

    @Override
    List<String> table(FanoutReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of(
                "",
                "start s",
                "msg/s",
                "min..max",
                "CPU s",
                "CPU us/delivery",
                "p50 ms",
                "p99 ms",
                "max ms",
                "memory MB",
                "lost",
                "repeated",
                "reordered"));
        report.contestants()
                .forEach((name, figures) -> rows.add(List.of(
                        name,
                        median(figures.startSeconds(), 1),
                        median(figures.messagesPerSecond(), 0),
                        range(figures.messagesPerSecond()),
                        median(figures.cpuSeconds(), 1),
                        median(figures.cpuMicrosPerDelivery(), 2),
                        median(figures.p50Millis(), 2),
                        median(figures.p99Millis(), 2),
                        median(figures.maxMillis(), 1),
                        median(figures.memoryMegabytes(), 0),
                        Long.toString(figures.lost()),
                        Long.toString(figures.repeated()),
                        Long.toString(figures.reordered()))));
        List<String> lines =
                new ArrayList<>(Columns.lines(Columns.figures(rows.get(0).size()), rows));
        lines.add("start s: time from starting the processes until every subscriber received the first message");
        report.contestants()
                .forEach((name, figures) ->
                        figures.failures().stream().distinct().forEach(failure -> lines.add(name + ": " + failure)));
        FanoutReport.Comparison banyan = report.banyan();
        if (banyan != null) {
            compare(
                    lines,
                    "the best other system",
                    banyan.rateToBestRival(),
                    banyan.cpuToBestRival(),
                    banyan.p99ToBestRival());
            compare(lines, "the plain TCP tree", banyan.rateToTcpTree(), banyan.cpuToTcpTree(), banyan.p99ToTcpTree());
        }
        return lines;
    }

    private static void compare(
            List<String> lines, String other, @Nullable Double rate, @Nullable Double cpu, @Nullable Double p99) {
        if (rate != null && cpu != null) {
            lines.add("Banyan has " + Format.decimal(rate, 2) + " times the rate and " + Format.decimal(cpu, 2)
                    + " times the CPU per delivery of " + other
                    + (p99 == null ? "" : ", and " + Format.decimal(p99, 2) + " times its p99"));
        }
    }

    private static String median(@Nullable Summary summary, int digits) {
        return summary == null ? "" : Format.decimal(summary.median(), digits);
    }

    private static String range(@Nullable Summary summary) {
        return summary == null ? "" : Format.decimal(summary.min(), 0) + ".." + Format.decimal(summary.max(), 0);
    }
}
