package dev.banyan.bench.distribute;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.config.BitRate;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench distribute}. In JSON, the figures of {@code own} are at the top level.
 *
 * @param delayMillis the one-way delay
 * @param boundSeconds the lower bound of the distribution time; see {@link DistributeOptions#boundSeconds}
 * @param warmUpsMax the maximum number of warm-up transfers; with 0, all of Banyan's figures are those of fresh nodes
 * @param killed the runs of {@code banyan} in which recipients were killed; null if there were none
 * @param edgeKilled the runs of {@code edge} in which recipients were killed; null if there were none
 * @param edgeToCore the time of {@code edge} divided by that of {@code banyan}; null unless both were measured
 * @param own the figures of Banyan's core nodes, the contestant {@code banyan}; null unless it was measured
 * @param peers the other contestants by name, in the order of measurement
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record DistributeReport(
        int members,
        long rateBitsPerSecond,
        double delayMillis,
        long fileBytes,
        double boundSeconds,
        int warmUpsMax,
        @Nullable Killed killed,
        @Nullable Killed edgeKilled,
        @Nullable Double edgeToCore,
        @JsonUnwrapped @Nullable Figures own,
        Map<String, Figures> peers,
        Machine machine) {
    private static final int DIGITS = 3;

    public DistributeReport {
        peers = Collections.unmodifiableMap(new LinkedHashMap<>(peers));
    }

    /**
     * The {@linkplain DistributeTurn figures} of one contestant's {@linkplain #medianRun median run}.
     *
     * @param seconds until the last recipient had the file
     * @param secondsP50 until half of the recipients had the file
     * @param secondsMin of the fastest run
     * @param secondsMax of the slowest run
     * @param fast the recipients with the full rate; null without {@code --slow-quarter}
     * @param slow the other recipients; null without that option
     * @param crossings the traffic between sites; null without {@code --sites}
     * @param fresh the same figures for the first transfer, with new nodes for each run; null unless the contestant embeds Banyan
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Figures(
            double seconds,
            double secondsP50,
            double ratioToBound,
            double sourceCopies,
            double cpuSecondsPerGB,
            double secondsMin,
            double secondsMax,
            int runs,
            @Nullable SpeedGroup fast,
            @Nullable SpeedGroup slow,
            @Nullable Crossings crossings,
            @Nullable Figures fresh) {
        static Figures of(List<DistributeTurn> runResults, List<DistributeTurn> fresh, DistributeOptions options) {
            Summary completionSeconds = Summary.of(runResults, DistributeTurn::secondsOfLast, DIGITS);
            DistributeTurn median = medianRun(runResults, DistributeTurn::secondsOfLast);
            int slow = options.slowMembers();
            int fast = options.members() - slow;
            return new Figures(
                    round(median.secondsOfLast()),
                    round(median.secondsP50()),
                    round(median.secondsOfLast() / options.boundSeconds()),
                    round(median.sourceCopies()),
                    round(median.cpuSecondsPerGigabyte()),
                    completionSeconds.min(),
                    completionSeconds.max(),
                    runResults.size(),
                    slow == 0 ? null : SpeedGroup.of(median.secondsOfLast(0, fast), options.fastBoundSeconds()),
                    slow == 0
                            ? null
                            : SpeedGroup.of(median.secondsOfLast(fast, fast + slow), options.slowBoundSeconds()),
                    options.sites() > 1 ? Crossings.of(median.siteCopies(), options) : null,
                    fresh.isEmpty() ? null : of(fresh, List.of(), options));
        }

        private static double round(double figure) {
            return Summary.round(figure, DIGITS);
        }
    }

    /**
     * The copies of the file that crossed between sites, headers included.
     *
     * @param copies into all sites together
     * @param intoSiteMax the highest number of copies into any site other than the source's
     * @param backToSource into the source's site
     * @param minimum the fewest copies possible: one for each site other than the source's
     * @param unicast the copies that unicast needs: one for each recipient outside the source's site
     */
    public record Crossings(double copies, double intoSiteMax, double backToSource, int minimum, int unicast) {
        static Crossings of(List<Double> copiesIntoSite, DistributeOptions options) {
            return new Crossings(
                    Summary.round(
                            copiesIntoSite.stream()
                                    .mapToDouble(Double::doubleValue)
                                    .sum(),
                            DIGITS),
                    Summary.round(Collections.max(copiesIntoSite.subList(1, copiesIntoSite.size())), DIGITS),
                    Summary.round(copiesIntoSite.getFirst(), DIGITS),
                    options.sites() - 1,
                    options.remoteMembers());
        }
    }

    /** The time until the last of a group of equally fast recipients had the file, and its lower bound. */
    public record SpeedGroup(double seconds, double boundSeconds, double ratioToBound) {
        static SpeedGroup of(double seconds, double boundSeconds) {
            return new SpeedGroup(
                    Summary.round(seconds, DIGITS),
                    Summary.round(boundSeconds, DIGITS),
                    Summary.round(seconds / boundSeconds, DIGITS));
        }
    }

    /**
     * The runs in which recipients were killed in mid-transfer, and restarted afterwards.
     *
     * @param members the number of recipients killed in each run
     * @param seconds until the last survivor had the file, in the median run
     * @param ratioToUndisturbed that time divided by the time without kills
     * @param refetchedMost the highest ratio of the bytes that a recipient received after its restart to the bytes that
     *     it still lacked
     */
    public record Killed(
            int members,
            int runs,
            double seconds,
            double secondsMin,
            double secondsMax,
            double ratioToUndisturbed,
            double refetchedMost) {
        static Killed of(int members, List<KillTurn> runResults, double undisturbedSeconds) {
            double seconds =
                    medianRun(runResults, KillTurn::slowestSurvivorSeconds).slowestSurvivorSeconds();
            Summary completionSeconds = Summary.of(runResults, KillTurn::slowestSurvivorSeconds, DIGITS);
            return new Killed(
                    members,
                    runResults.size(),
                    Summary.round(seconds, DIGITS),
                    completionSeconds.min(),
                    completionSeconds.max(),
                    Summary.round(seconds / undisturbedSeconds, DIGITS),
                    Summary.round(
                            runResults.stream()
                                    .flatMap(run -> run.refetchRatios().stream())
                                    .mapToDouble(ratio -> ratio)
                                    .max()
                                    .orElse(0),
                            DIGITS));
        }
    }

    /** Returns the run with the median time; for an even number, the faster of the middle two. */
    static <T> T medianRun(List<T> runResults, ToDoubleFunction<T> secondsOfLast) {
        return runResults.stream()
                .sorted(Comparator.comparingDouble(secondsOfLast))
                .toList()
                .get((runResults.size() - 1) / 2);
    }

    static DistributeReport of(
            DistributeOptions options,
            Map<Contestant, List<DistributeTurn>> freshRuns,
            Map<Contestant, List<DistributeTurn>> runResults,
            Map<Contestant, List<KillTurn>> killRuns) {
        Map<String, Figures> peers = new LinkedHashMap<>();
        runResults.forEach((contestant, contestantRuns) -> peers.put(
                contestant.label(),
                Figures.of(contestantRuns, freshRuns.getOrDefault(contestant, List.of()), options)));
        Figures own = peers.remove(Contestant.BANYAN.label());
        Figures edge = peers.get(Contestant.EDGE.label());
        return new DistributeReport(
                options.members(),
                options.rate().bitsPerSecond(),
                options.delay().toNanos() / 1e6,
                options.sizeBytes(),
                Summary.round(options.boundSeconds(), DIGITS),
                options.warmUpsMax(),
                killed(options, killRuns.get(Contestant.BANYAN), own),
                killed(options, killRuns.get(Contestant.EDGE), edge),
                own == null || edge == null ? null : Summary.round(edge.seconds() / own.seconds(), DIGITS),
                own,
                peers,
                Machine.current());
    }

    private static @Nullable Killed killed(
            DistributeOptions options, @Nullable List<KillTurn> runResults, @Nullable Figures undisturbed) {
        return runResults == null || undisturbed == null
                ? null
                : Killed.of(options.killed(), runResults, undisturbed.seconds());
    }

    /** Returns the report as text. */
    public List<String> lines() {
        Map<String, Figures> rows = new LinkedHashMap<>();
        if (own != null) {
            addRows(rows, "banyan", own);
        }
        peers.forEach((name, figures) -> addRows(rows, name, figures));
        List<String> lines = FigureTable.byName("", rows)
                .decimal("last s", 2, Figures::seconds)
                .figure("min..max", row -> FigureTable.range(row.secondsMin(), row.secondsMax(), 2))
                .decimal("half s", 2, Figures::secondsP50)
                .decimal("to bound", 3, Figures::ratioToBound)
                .decimal("source copies", 3, Figures::sourceCopies)
                .decimal("CPU s/GB", 2, Figures::cpuSecondsPerGB)
                .lines();
        rows.forEach((name, row) -> {
            if (row.fast != null && row.slow != null) {
                lines.add(name + ": fast recipients " + text(row.fast) + "; slow recipients " + text(row.slow));
            }
        });
        rows.forEach((name, row) ->
                Optional.ofNullable(row.crossings()).ifPresent(copies -> lines.add(name + ": " + text(copies))));
        Optional.ofNullable(killed).ifPresent(killedRuns -> lines.add("banyan " + text(killedRuns)));
        Optional.ofNullable(edgeKilled).ifPresent(killedRuns -> lines.add("edge " + text(killedRuns)));
        if (edgeToCore != null) {
            lines.add("edge nodes took " + Format.decimal(edgeToCore, 3) + " times as long as core nodes");
        }
        lines.add("the lower bound is " + Format.decimal(boundSeconds, 2) + " s: " + Format.bytes(fileBytes) + " to "
                + members + " recipients at " + new BitRate(rateBitsPerSecond) + " per second");
        return lines;
    }

    private void addRows(Map<String, Figures> rows, String name, Figures figures) {
        if (figures.fresh == null) {
            rows.put(name, figures);
            return;
        }
        rows.put(name + ", fresh", figures.fresh);
        if (warmUpsMax > 0) {
            rows.put(name + ", warm", figures);
        }
    }

    private static String text(Crossings crossings) {
        return Format.decimal(crossings.copies(), 2) + " copies crossed between sites (at most "
                + Format.decimal(crossings.intoSiteMax(), 2) + " into one, "
                + Format.decimal(crossings.backToSource(), 2)
                + " back); the minimum is " + crossings.minimum() + ", unicast needs " + crossings.unicast();
    }

    private static String text(Killed killedRuns) {
        return "with " + killedRuns.members() + " killed in mid-transfer: the others took "
                + Format.decimal(killedRuns.seconds(), 2) + " s ("
                + FigureTable.range(killedRuns.secondsMin(), killedRuns.secondsMax(), 2) + "), "
                + Format.decimal(killedRuns.ratioToUndisturbed(), 3)
                + " times the undisturbed time; restarted nodes received at most "
                + Format.decimal(killedRuns.refetchedMost(), 3) + " times their missing bytes";
    }

    private static String text(SpeedGroup part) {
        return Format.decimal(part.seconds(), 2) + " s, " + Format.decimal(part.ratioToBound(), 3)
                + " times their lower bound";
    }
}
