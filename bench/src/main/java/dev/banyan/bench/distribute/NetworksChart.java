package dev.banyan.bench.distribute;

import dev.banyan.bench.distribute.BarChart.Bar;
import dev.banyan.bench.distribute.BarChart.Group;
import dev.banyan.bench.distribute.BarChart.Series;
import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport.Link;
import dev.banyan.bench.distribute.NetworksReport.Network;
import dev.banyan.bench.distribute.NetworksReport.Result;
import dev.banyan.server.cli.text.Format;
import dev.banyan.sim.NetworkShape;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.LongSummaryStatistics;

/** Draws a {@link NetworksReport} as a {@link BarChart}. */
public final class NetworksChart {
    private record Caption(String name, String links) {}

    private NetworksChart() {}

    /** Returns the SVG document. The same report always gives the same document. */
    public static String svg(NetworksReport report) {
        return BarChart.svg(report.networks().stream().map(NetworksChart::group).toList());
    }

    private static Group group(Network network) {
        Caption caption = caption(network);
        String file = formatMillions(network.fileBytes()) + " MB to "
                + (network.hosts().size() - 1) + " recipients";
        List<Bar> bars = network.results().entrySet().stream()
                .map(entry -> bar(Tool.of(entry.getKey()), entry.getValue()))
                .toList();
        return new Group(caption.name(), caption.links(), file, network.boundSeconds(), bars);
    }

    private static Bar bar(Tool tool, Result result) {
        return new Bar(series(tool), result.seconds(), formatTime(result), result.unreliable());
    }

    static String formatTime(Result result) {
        return (result.over() ? "over " : "") + Format.seconds(result.seconds());
    }

    private static Series series(Tool tool) {
        return switch (tool) {
            case BANYAN -> Series.BANYAN;
            case MIXED -> new Series("Mixed builds", "#009e73");
            case BASELINE -> new Series("Baseline build", "#cc79a7");
            case ARIA2 -> Series.ARIA2;
            case STAR -> new Series("Plain copies", "#bbbbbb");
        };
    }

    private static Caption caption(Network network) {
        List<Link> hosts = network.hosts();
        LongSummaryStatistics uplinks =
                hosts.stream().mapToLong(Link::uplinkBitsPerSecond).summaryStatistics();
        String fast = formatMillions(uplinks.getMax()) + " Mbit/s";
        String slow = formatMillions(uplinks.getMin());
        return switch (network.name()) {
            case "equal" -> new Caption("Equal links", fast);
            case "asymmetric" -> new Caption("Slow uplinks", fast + "; recipients upload at " + slow);
            case "slow-member" -> new Caption("One slow recipient", fast + "; one has " + slow + ", not timed");
            case "becomes-slow" -> {
                long reducedUplink =
                        NetworkShape.becomesSlow().changes().getFirst().rates().uplinkBitsPerSecond();
                yield new Caption(
                        "One recipient slows down",
                        fast + "; one drops to " + formatMillions(reducedUplink) + ", not timed");
            }
            case "long-lossy" -> {
                long roundTripMillis = Math.round(
                        2 * (hosts.get(0).delayMillis() + hosts.get(1).delayMillis()));
                yield new Caption(
                        "Long, lossy links",
                        fast + ", " + roundTripMillis + " ms round trip, " + Format.percent(network.loss()) + " loss");
            }
            default -> new Caption("Network " + network.name(), "Uplinks of " + slow + " to " + fast);
        };
    }

    /** Divides a value by one million, and formats it with at most three significant digits. */
    private static String formatMillions(long value) {
        return BigDecimal.valueOf(value, 6)
                .round(new MathContext(3))
                .stripTrailingZeros()
                .toPlainString();
    }
}
