package dev.banyan.bench.distribute;

import dev.banyan.bench.distribute.NetworksOptions.Tool;
import dev.banyan.bench.distribute.NetworksReport.Link;
import dev.banyan.bench.distribute.NetworksReport.Network;
import dev.banyan.bench.distribute.NetworksReport.Result;
import dev.banyan.server.cli.text.Format;
import dev.banyan.sim.NetworkShape;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Draws a {@link NetworksReport} as a self-contained SVG, with one group of bars per network on a common scale. Each
 * bar is labelled, so colour is not essential. An opaque background keeps the text legible on dark pages.
 */
public final class NetworksChart {
    private static final String TITLE = "Time until the last recipient has the file";

    // The layout, in pixels.
    private static final int WIDTH = 860;
    private static final int MARGIN = 20;
    private static final int HEADER_HEIGHT = 62;
    private static final int BARS_LEFT = 400;
    private static final int BAR_LENGTH_MAX = 352;
    private static final int ROW_HEIGHT = 18;
    private static final int BAR_HEIGHT = 14;
    private static final int TEXT_BASELINE_OFFSET = 12;
    private static final int GAP = 8;

    /** The number of text rows in a network's caption. */
    private static final int CAPTION_ROWS = 3;

    private static final String LOWER_BOUND_STYLE = "stroke=\"#1f2328\" stroke-width=\"1.5\" stroke-dasharray=\"3 2\"";
    private static final String BOLD = " font-weight=\"bold\"";
    private static final String MUTED = " fill=\"#57606a\"";
    private static final String RIGHT_ALIGNED = " text-anchor=\"end\"";

    private record Caption(String name, String links) {}

    /** A tool's name in the chart, and its bar colour. The palette is Okabe-Ito, for colour-blind readers. */
    private record Series(String name, String colour) {}

    private final StringJoiner svgElements = new StringJoiner("\n");
    private final double pixelsPerSecond;

    private NetworksChart(NetworksReport report) {
        pixelsPerSecond = BAR_LENGTH_MAX
                / report.networks().stream()
                        .flatMap(network -> network.results().values().stream())
                        .mapToDouble(Result::seconds)
                        .max()
                        .orElse(1);
    }

    /** Returns the SVG document. The same report always gives the same document. */
    public static String svg(NetworksReport report) {
        NetworksChart chart = new NetworksChart(report);
        chart.drawHeader();
        int top = HEADER_HEIGHT;
        for (Network network : report.networks()) {
            top = chart.drawNetwork(network, top);
        }
        return String.format(
                Locale.ROOT,
                """
                <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d" role="img"
                  aria-labelledby="title desc" font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#1f2328">
                <title id="title">%3$s</title>
                <desc id="desc">%4$s</desc>
                <rect width="%1$d" height="%2$d" rx="6" fill="#ffffff"/>
                %5$s
                </svg>
                """,
                WIDTH,
                top + GAP,
                TITLE,
                report.networks().stream().map(NetworksChart::describe).collect(Collectors.joining("\n")),
                chart.svgElements);
    }

    private void drawHeader() {
        int secondRowTop = MARGIN + ROW_HEIGHT - 2;
        drawText(MARGIN, MARGIN - 4, BOLD + " font-size=\"16\"", TITLE);
        drawText(MARGIN, secondRowTop, MUTED, "Seconds on emulated networks; shorter is better");
        drawLine(BARS_LEFT, secondRowTop, BARS_LEFT, secondRowTop + BAR_HEIGHT + 1, LOWER_BOUND_STYLE);
        drawText(BARS_LEFT + GAP, secondRowTop, MUTED, "Lower bound, from the link rates");
    }

    /** Draws a network's group of bars, and returns the y coordinate of the next group. */
    private int drawNetwork(Network network, int top) {
        drawLine(MARGIN, top, WIDTH - MARGIN, top, "stroke=\"#d0d7de\"");
        int firstRowTop = top + GAP + 2;
        Caption caption = caption(network);
        drawText(MARGIN, firstRowTop, BOLD, caption.name());
        drawText(MARGIN, firstRowTop + ROW_HEIGHT, MUTED, caption.links());
        drawText(MARGIN, firstRowTop + 2 * ROW_HEIGHT, MUTED, describeFile(network));
        int rowTop = firstRowTop;
        for (Map.Entry<String, Result> entry : network.results().entrySet()) {
            drawBar(Tool.of(entry.getKey()), entry.getValue(), rowTop);
            rowTop += ROW_HEIGHT;
        }
        int boundX = BARS_LEFT + barLength(network.boundSeconds());
        drawLine(boundX, firstRowTop - 4, boundX, rowTop + 1, LOWER_BOUND_STYLE);
        return Math.max(rowTop, firstRowTop + CAPTION_ROWS * ROW_HEIGHT) + GAP - 2;
    }

    private void drawBar(Tool tool, Result result, int rowTop) {
        Series series = series(tool);
        String weight = tool == Tool.BANYAN ? BOLD : "";
        int length = barLength(result.seconds());
        drawText(BARS_LEFT - GAP, rowTop, RIGHT_ALIGNED + weight, series.name());
        svgElements.add(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>",
                BARS_LEFT,
                rowTop,
                length,
                BAR_HEIGHT,
                series.colour()));
        drawText(BARS_LEFT + length + GAP, rowTop, weight, formatTime(result));
        if (result.unreliable()) {
            drawText(BARS_LEFT + 2, rowTop, " font-size=\"11\"", "unreliable");
        }
    }

    private int barLength(double seconds) {
        return (int) Math.round(seconds * pixelsPerSecond);
    }

    private void drawText(int x, int rowTop, String attributes, String text) {
        svgElements.add(String.format(
                Locale.ROOT,
                "<text x=\"%d\" y=\"%d\"%s>%s</text>",
                x,
                rowTop + TEXT_BASELINE_OFFSET,
                attributes,
                text));
    }

    private void drawLine(int x1, int y1, int x2, int y2, String style) {
        svgElements.add(String.format(
                Locale.ROOT, "<line x1=\"%d\" y1=\"%d\" x2=\"%d\" y2=\"%d\" %s/>", x1, y1, x2, y2, style));
    }

    /** Returns one network's results as text, for screen readers. */
    private static String describe(Network network) {
        return network.results().entrySet().stream()
                .map(entry -> series(Tool.of(entry.getKey())).name() + " " + formatTime(entry.getValue()))
                .collect(Collectors.joining(
                        ", ",
                        caption(network).name() + ": ",
                        "; lower bound " + Format.seconds(network.boundSeconds()) + "."));
    }

    static String formatTime(Result result) {
        return (result.over() ? "over " : "") + Format.seconds(result.seconds());
    }

    private static Series series(Tool tool) {
        return switch (tool) {
            case BANYAN -> new Series("Banyan", "#56b4e9");
            case MIXED -> new Series("Mixed builds", "#009e73");
            case BASELINE -> new Series("Baseline build", "#cc79a7");
            case ARIA2 -> new Series("BitTorrent (aria2)", "#e69f00");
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

    private static String describeFile(Network network) {
        return formatMillions(network.fileBytes()) + " MB to "
                + (network.hosts().size() - 1) + " recipients";
    }

    /** Divides a value by one million, and formats it with at most three significant digits. */
    private static String formatMillions(long value) {
        return BigDecimal.valueOf(value, 6)
                .round(new MathContext(3))
                .stripTrailingZeros()
                .toPlainString();
    }
}
