package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.distribute.BarChart.Bar;
import dev.banyan.bench.distribute.BarChart.Group;
import dev.banyan.bench.distribute.BarChart.Series;
import dev.banyan.bench.distribute.DistributeReport.Figures;
import dev.banyan.overlay.GeneratedPage;
import dev.banyan.overlay.Repository;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.text.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The README's chart and its table, which {@code -Dbanyan.docs.update=true} rewrites from the recorded runs. */
class LinkRatesChartTest {
    private static final Path DOCS = Repository.ROOT.resolve("overlay/docs");
    private static final Pattern TABLE_ROWS = Pattern.compile("(?m)^(\\| Links \\| System .*\n.*\n)(\\|.*\n)*");
    private static final Map<String, Series> SERIES = Map.of(
            "installed",
            Series.BANYAN,
            "baseline",
            new Series("Banyan 0.3.0", "#cc79a7"),
            "aria2",
            Series.ARIA2,
            "libtorrent",
            new Series("BitTorrent (libtorrent)", "#f0e442"));

    /** The file has one report per line. */
    private static Stream<DistributeReport> recorded() throws IOException {
        List<DistributeReport> reports = new ArrayList<>();
        for (String line : Files.readAllLines(DOCS.resolve("images/link-rates.jsonl"))) {
            reports.add(Json.read(line, DistributeReport.class));
        }
        return reports.stream();
    }

    @Test
    void theReadmesChartShowsTheRecordedRuns() throws IOException {
        GeneratedPage.verifyFile(
                DOCS.resolve("images/link-rates.svg"),
                BarChart.svg(recorded().map(LinkRatesChartTest::group).toList()));
    }

    @Test
    void theManualsTableShowsTheRecordedRuns() throws IOException {
        Path page = DOCS.resolve("internals/benchmarks.md");
        String text = Files.readString(page);
        String rows = recorded()
                .flatMap(report ->
                        report.peers().entrySet().stream().map(peer -> row(report, peer.getKey(), peer.getValue())))
                .collect(Collectors.joining());
        assertThat(text).containsPattern(TABLE_ROWS);
        GeneratedPage.verifyFile(page, TABLE_ROWS.matcher(text).replaceFirst("$1" + Matcher.quoteReplacement(rows)));
    }

    private static Group group(DistributeReport report) {
        List<Bar> bars = report.peers().entrySet().stream()
                .filter(peer -> !peer.getKey().equals("baseline"))
                .map(peer -> bar(peer.getKey(), peer.getValue().seconds()))
                .toList();
        String file = (report.fileBytes() >> 20) + " MiB to " + report.members() + " recipients";
        return new Group(rate(report), file, "", report.boundSeconds(), bars);
    }

    private static Bar bar(String contestant, double seconds) {
        return new Bar(series(contestant), seconds, Format.seconds(seconds), false);
    }

    private static String row(DistributeReport report, String contestant, Figures figures) {
        return "| %s | %s | %s (%s to %s) | %s | %s |\n"
                .formatted(
                        rate(report),
                        series(contestant).name(),
                        Format.seconds(figures.seconds()),
                        Format.decimal(figures.secondsMin(), 1),
                        Format.decimal(figures.secondsMax(), 1),
                        Format.decimal(figures.sourceCopies(), 2),
                        Format.decimal(figures.cpuSecondsPerGB(), 0));
    }

    private static Series series(String contestant) {
        return Objects.requireNonNull(SERIES.get(contestant), contestant);
    }

    private static String rate(DistributeReport report) {
        long megabits = report.rateBitsPerSecond() / 1_000_000;
        return megabits < 1000 ? megabits + " Mbit/s" : megabits / 1000 + " Gbit/s";
    }
}
