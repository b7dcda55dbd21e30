package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.config.BitRate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench fanout}.
 *
 * @param mode {@code fixed-rate}, or {@code closed-loop} if the publisher sends as fast as the subscribers accept
 * @param perSecond the publisher's rate in messages per second; 0 for {@code closed-loop}
 * @param messagesAheadMax how far the publisher may lead the slowest subscriber; 0 for no limit
 * @param windowSeconds the duration of each measurement
 * @param tuned whether the JVMs ran with the JVM options and the CDS archive of {@code banyan node}
 * @param linkBitsPerSecond the bandwidth of each process; 0 on the loopback interface
 * @param contestants the selected systems by name, in the order of their turns (one measurement each per round)
 * @param banyan compares {@code banyan}, or else {@code banyan-durable}, with the others; null unless both sides ran
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FanoutReport(
        String mode,
        int subscribers,
        int sizeBytes,
        long perSecond,
        int messagesAheadMax,
        int fanOut,
        int rounds,
        double windowSeconds,
        boolean tuned,
        long linkBitsPerSecond,
        Map<String, Figures> contestants,
        @Nullable Comparison banyan,
        Machine machine) {
    private static final int DECIMALS = 3;

    public FanoutReport {
        contestants = Collections.unmodifiableMap(new LinkedHashMap<>(contestants));
    }

    /**
     * The {@linkplain FanoutTurn figures} of one contestant over its successful turns. Summaries are null if no turn
     * succeeded, and latencies are also null unless {@link Pace#measuresLatency}.
     *
     * @param messagesPerSecond at the slowest subscriber
     * @param failures why turns failed, or why the contestant was skipped
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Figures(
            @Nullable Summary startSeconds,
            @Nullable Summary messagesPerSecond,
            @Nullable Summary cpuSeconds,
            @Nullable Summary cpuMicrosPerDelivery,
            @Nullable Summary memoryMegabytes,
            @Nullable Summary p50Millis,
            @Nullable Summary p99Millis,
            @Nullable Summary p999Millis,
            @Nullable Summary maxMillis,
            long lost,
            long repeated,
            long reordered,
            List<String> failures) {
        public Figures {
            failures = List.copyOf(failures);
        }
    }

    /**
     * Banyan's throughput, CPU time per delivery and p99 latency, divided by those of the best third-party system or of
     * the {@link TcpTree} in the same round. Each is the median over the rounds; null if no round has both results.
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Comparison(
            @Nullable Double rateToBestRival,
            @Nullable Double rateToTcpTree,
            @Nullable Double cpuToBestRival,
            @Nullable Double cpuToTcpTree,
            @Nullable Double p99ToBestRival,
            @Nullable Double p99ToTcpTree) {}

    /** @param turns the turns of each contestant that ran, one per round; null if a turn failed or was skipped */
    static FanoutReport of(
            FanoutOptions options,
            Map<Contestant, List<@Nullable FanoutTurn>> turns,
            Map<Contestant, List<String>> failures) {
        Map<String, Figures> contestants = new LinkedHashMap<>();
        for (Contestant contestant : options.contestants()) {
            List<String> reasons = failures.getOrDefault(contestant, List.of());
            List<@Nullable FanoutTurn> contestantTurns = turns.getOrDefault(contestant, List.of());
            contestants.put(
                    contestant.label(),
                    figures(contestantTurns, reasons, options.pace().measuresLatency()));
        }
        return new FanoutReport(
                options.pace().perSecond() > 0 ? "fixed-rate" : "closed-loop",
                options.subscribers(),
                options.sizeBytes(),
                options.pace().perSecond(),
                options.pace().aheadMax(),
                options.fanOut(),
                options.rounds(),
                options.measurementTime().toMillis() / 1e3,
                options.tuned(),
                options.linkRate().map(BitRate::bitsPerSecond).orElse(0L),
                contestants,
                (turns.containsKey(Contestant.BANYAN) || turns.containsKey(Contestant.BANYAN_DURABLE))
                                && turns.size() > 1
                        ? comparison(options, turns)
                        : null,
                Machine.current());
    }

    private static Figures figures(List<@Nullable FanoutTurn> turns, List<String> failures, boolean hasLatencies) {
        List<FanoutTurn> successful =
                turns.stream().flatMap(Stream::<FanoutTurn>ofNullable).toList();
        return new Figures(
                summary(successful, FanoutTurn::startSeconds, DECIMALS),
                summary(successful, FanoutTurn::slowestPerSecond, 0),
                summary(successful, FanoutTurn::cpuSeconds, DECIMALS),
                summary(successful, FanoutTurn::cpuMicrosPerDelivery, DECIMALS),
                summary(successful, FanoutTurn::memoryMegabytes, 0),
                hasLatencies ? summary(successful, turn -> turn.latencies().p50Millis(), DECIMALS) : null,
                hasLatencies ? summary(successful, turn -> turn.latencies().p99Millis(), DECIMALS) : null,
                hasLatencies ? summary(successful, turn -> turn.latencies().p999Millis(), DECIMALS) : null,
                hasLatencies ? summary(successful, turn -> turn.latencies().maxMillis(), DECIMALS) : null,
                successful.stream().mapToLong(FanoutTurn::lost).sum(),
                successful.stream().mapToLong(FanoutTurn::repeated).sum(),
                successful.stream().mapToLong(FanoutTurn::reordered).sum(),
                failures);
    }

    private static @Nullable Summary summary(
            List<FanoutTurn> turns, ToDoubleFunction<FanoutTurn> figure, int decimals) {
        List<Double> values = turns.stream()
                .mapToDouble(figure)
                .filter(Double::isFinite)
                .boxed()
                .toList();
        return values.isEmpty() ? null : Summary.of(values).rounded(decimals);
    }

    private static Comparison comparison(FanoutOptions options, Map<Contestant, List<@Nullable FanoutTurn>> turns) {
        List<List<@Nullable FanoutTurn>> rivals = turns.entrySet().stream()
                .filter(each -> each.getKey().thirdParty())
                .map(Map.Entry::getValue)
                .toList();
        List<@Nullable FanoutTurn> banyanTurns =
                Objects.requireNonNull(turns.getOrDefault(Contestant.BANYAN, turns.get(Contestant.BANYAN_DURABLE)));
        List<@Nullable FanoutTurn> tcpTreeTurns = turns.get(Contestant.TCP_TREE);
        List<List<@Nullable FanoutTurn>> tcpTreeIfMeasured = tcpTreeTurns == null ? List.of() : List.of(tcpTreeTurns);
        ToDoubleFunction<FanoutTurn> p99 = turn -> turn.latencies().p99Millis();
        boolean hasLatencies = options.pace().measuresLatency();
        return new Comparison(
                medianRatio(banyanTurns, rivals, FanoutTurn::slowestPerSecond, Math::max),
                medianRatio(banyanTurns, tcpTreeIfMeasured, FanoutTurn::slowestPerSecond, Math::max),
                medianRatio(banyanTurns, rivals, FanoutTurn::cpuMicrosPerDelivery, Math::min),
                medianRatio(banyanTurns, tcpTreeIfMeasured, FanoutTurn::cpuMicrosPerDelivery, Math::min),
                hasLatencies ? medianRatio(banyanTurns, rivals, p99, Math::min) : null,
                hasLatencies ? medianRatio(banyanTurns, tcpTreeIfMeasured, p99, Math::min) : null);
    }

    private static @Nullable Double medianRatio(
            List<@Nullable FanoutTurn> banyanTurns,
            Collection<List<@Nullable FanoutTurn>> others,
            ToDoubleFunction<FanoutTurn> figure,
            BinaryOperator<Double> better) {
        List<Double> ratios = new ArrayList<>();
        IntStream.range(0, banyanTurns.size()).forEach(round -> {
            FanoutTurn turn = banyanTurns.get(round);
            OptionalDouble best = best(others, round, figure, better);
            if (turn != null && best.isPresent()) {
                ratios.add(figure.applyAsDouble(turn) / best.getAsDouble());
            }
        });
        return ratios.isEmpty() ? null : Summary.of(ratios).rounded(DECIMALS).median();
    }

    private static OptionalDouble best(
            Collection<List<@Nullable FanoutTurn>> others,
            int round,
            ToDoubleFunction<FanoutTurn> figure,
            BinaryOperator<Double> better) {
        return others.stream()
                .map(turns -> turns.get(round))
                .filter(Objects::nonNull)
                .mapToDouble(figure)
                .filter(value -> Double.isFinite(value) && value > 0)
                .reduce(better::apply);
    }

    /** Returns the report as text. */
    public List<String> lines() {
        List<String> lines = FigureTable.byName("", contestants)
                .median("start s", 1, Figures::startSeconds)
                .medianAndRange("msg/s", 0, Figures::messagesPerSecond)
                .median("CPU s", 1, Figures::cpuSeconds)
                .median("CPU us/delivery", 2, Figures::cpuMicrosPerDelivery)
                .median("p50 ms", 2, Figures::p50Millis)
                .median("p99 ms", 2, Figures::p99Millis)
                .median("max ms", 1, Figures::maxMillis)
                .median("memory MB", 0, Figures::memoryMegabytes)
                .figure("lost", Figures::lost)
                .figure("repeated", Figures::repeated)
                .figure("reordered", Figures::reordered)
                .lines();
        lines.add("start s: time from starting the processes until every subscriber received the first message");
        contestants.forEach((name, figures) ->
                figures.failures().stream().distinct().forEach(failure -> lines.add(name + ": " + failure)));
        if (banyan != null) {
            addComparison(
                    lines,
                    "the best other system",
                    banyan.rateToBestRival(),
                    banyan.cpuToBestRival(),
                    banyan.p99ToBestRival());
            addComparison(
                    lines, "the plain TCP tree", banyan.rateToTcpTree(), banyan.cpuToTcpTree(), banyan.p99ToTcpTree());
        }
        return lines;
    }

    private static void addComparison(
            List<String> lines, String other, @Nullable Double rate, @Nullable Double cpu, @Nullable Double p99) {
        if (rate != null && cpu != null) {
            lines.add("Banyan has " + Format.decimal(rate, 2) + " times the rate and " + Format.decimal(cpu, 2)
                    + " times the CPU per delivery of " + other
                    + (p99 == null ? "" : ", and " + Format.decimal(p99, 2) + " times its p99"));
        }
    }
}
