package dev.banyan.bench.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport.Network;
import dev.banyan.bench.distribute.NetworksReport.Result;
import dev.banyan.sim.NetworkShape;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

class NetworksChartTest {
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
