package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport.Network;
import dev.banyan.bench.distribute.NetworksReport.Result;
import dev.banyan.overlay.GeneratedPage;
import dev.banyan.overlay.Repository;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.text.Format;
import dev.banyan.sim.NetworkShape;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** The chart, and the manual's copies of the recorded run, which {@code -Dbanyan.docs.update=true} rewrites. */
class NetworksChartTest {
    private static final Path DOCS = Repository.ROOT.resolve("overlay/docs");
    private static final Pattern TABLE_ROWS = Pattern.compile("(?m)^(\\| Network \\| Lower bound .*\n.*\n)(\\|.*\n)*");

    private static NetworksReport recorded() throws IOException {
        return Json.read(Files.readString(DOCS.resolve("images/networks.json")), NetworksReport.class);
    }

    @Test
    void theManualsChartShowsTheRecordedRun() throws IOException {
        GeneratedPage.verifyFile(DOCS.resolve("images/networks.svg"), NetworksChart.svg(recorded()));
    }

    @Test
    void theManualsTableShowsTheRecordedRun() throws IOException {
        Path page = DOCS.resolve("internals/benchmarks.md");
        String text = Files.readString(page);
        String rows = recorded().networks().stream().map(NetworksChartTest::row).collect(Collectors.joining());

        assertThat(text).containsPattern(TABLE_ROWS);
        GeneratedPage.verifyFile(page, TABLE_ROWS.matcher(text).replaceFirst("$1" + Matcher.quoteReplacement(rows)));
    }

    private static String row(Network network) {
        return Stream.of(Tool.BANYAN, Tool.ARIA2, Tool.STAR)
                .map(tool -> Objects.requireNonNull(network.results().get(tool.label())))
                .map(result -> NetworksChart.formatTime(result) + " (" + Format.decimal(result.sourceCopies(), 1) + ")"
                        + (result.unreliable() ? ", unreliable" : ""))
                .collect(Collectors.joining(
                        " | ",
                        "| `" + network.name() + "` | " + Format.seconds(network.boundSeconds()) + " | ",
                        " |\n"));
    }

    @Test
    void theRecordedRunHasEveryNamedNetwork() throws IOException {
        assertThat(recorded().networks())
                .extracting(Network::name)
                .isEqualTo(NetworkShape.predefined().stream()
                        .map(NetworkShape::name)
                        .toList());
    }

    @Test
    void barsAndTheBoundShareOneScale() throws XPathExpressionException {
        String svg = chart(NetworkShape.equal(), result(24, false, 1), result(48, false, 1));

        double left = number(svg, "(//*[local-name()='rect'])[2]/@x");
        double bound = number(svg, "(//*[@stroke-dasharray])[last()]/@x1") - left;
        assertThat(List.of(number(svg, "//*[@fill='#56b4e9']/@width"), number(svg, "//*[@fill='#bbbbbb']/@width")))
                .containsExactly(2 * bound, 4 * bound);
    }

    @Test
    void aStoppedTransferIsNotShownAsFinished() {
        assertThat(chart(NetworkShape.equal(), result(15, false, 1), result(24, true, 1)))
                .contains(">15.0 s<", ">over 24.0 s<")
                .doesNotContain("unreliable");
    }

    @Test
    void anUnreliableResultIsMarked() {
        assertThat(chart(NetworkShape.random(7, 6), result(25, false, 201), result(40, false, 200)))
                .contains("Network random-7")
                .containsOnlyOnce(">unreliable<");
    }

    private static double number(String svg, String xpath) throws XPathExpressionException {
        return Double.parseDouble(
                XPathFactory.newInstance().newXPath().evaluate(xpath, new InputSource(new StringReader(svg))));
    }

    private static String chart(NetworkShape shape, Result banyan, Result star) {
        Network network = Network.of(shape, Map.of("banyan", banyan, "star", star));
        return NetworksChart.svg(NetworksReport.of(List.of(Tool.BANYAN, Tool.STAR), false, List.of(network)));
    }

    private static Result result(double seconds, boolean over, long stallMillis) {
        return new Result(seconds, over, 1, 1, null, List.of(), 0.5, stallMillis, 0);
    }
}
