package dev.banyan.bench.distribute;

import dev.banyan.server.cli.text.Format;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Draws distribution times as a self-contained SVG, with one group of bars per network on a common scale. Each bar is
 * labelled, so colour is not essential. An opaque background keeps the text legible on dark pages.
 */
final class BarChart {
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

    /** One network: the three rows of its caption, the lower bound of the time, and the bars from top to bottom. */
    record Group(String name, String links, String file, double boundSeconds, List<Bar> bars) {}

    /** One system's time, with the text beside the bar. */
    record Bar(Series series, double seconds, String label, boolean unreliable) {}

    /** A system's name, and its bar colour. The palette is Okabe-Ito, for colour-blind readers. */
    record Series(String name, String colour) {
        static final Series BANYAN = new Series("Banyan", "#56b4e9");
        static final Series ARIA2 = new Series("BitTorrent (aria2)", "#e69f00");
    }

    private final StringJoiner svgElements = new StringJoiner("\n");
    private final double pixelsPerSecond;

    private BarChart(List<Group> groups) {
        pixelsPerSecond = BAR_LENGTH_MAX
                / groups.stream()
                        .flatMap(group -> group.bars().stream())
                        .mapToDouble(Bar::seconds)
                        .max()
                        .orElse(1);
    }

    /** Returns the SVG document. The same groups always give the same document. */
    static String svg(List<Group> groups) {
        BarChart chart = new BarChart(groups);
        chart.drawHeader();
        int top = HEADER_HEIGHT;
        for (Group group : groups) {
            top = chart.drawGroup(group, top);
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
                groups.stream().map(BarChart::describe).collect(Collectors.joining("\n")),
                chart.svgElements);
    }

    private void drawHeader() {
        int secondRowTop = MARGIN + ROW_HEIGHT - 2;
        drawText(MARGIN, MARGIN - 4, BOLD + " font-size=\"16\"", TITLE);
        drawText(MARGIN, secondRowTop, MUTED, "Seconds on emulated networks; shorter is better");
        drawLine(BARS_LEFT, secondRowTop, BARS_LEFT, secondRowTop + BAR_HEIGHT + 1, LOWER_BOUND_STYLE);
        drawText(BARS_LEFT + GAP, secondRowTop, MUTED, "Lower bound, from the link rates");
    }

    /** Draws a group of bars, and returns the y coordinate of the next group. */
    private int drawGroup(Group group, int top) {
        drawLine(MARGIN, top, WIDTH - MARGIN, top, "stroke=\"#d0d7de\"");
        int firstRowTop = top + GAP + 2;
        drawText(MARGIN, firstRowTop, BOLD, group.name());
        drawText(MARGIN, firstRowTop + ROW_HEIGHT, MUTED, group.links());
        drawText(MARGIN, firstRowTop + 2 * ROW_HEIGHT, MUTED, group.file());
        int rowTop = firstRowTop;
        for (Bar bar : group.bars()) {
            drawBar(bar, rowTop);
            rowTop += ROW_HEIGHT;
        }
        int boundX = BARS_LEFT + barLength(group.boundSeconds());
        drawLine(boundX, firstRowTop - 4, boundX, rowTop + 1, LOWER_BOUND_STYLE);
        return Math.max(rowTop, firstRowTop + CAPTION_ROWS * ROW_HEIGHT) + GAP - 2;
    }

    private void drawBar(Bar bar, int rowTop) {
        String weight = bar.series().equals(Series.BANYAN) ? BOLD : "";
        int length = barLength(bar.seconds());
        drawText(BARS_LEFT - GAP, rowTop, RIGHT_ALIGNED + weight, bar.series().name());
        svgElements.add(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>",
                BARS_LEFT,
                rowTop,
                length,
                BAR_HEIGHT,
                bar.series().colour()));
        drawText(BARS_LEFT + length + GAP, rowTop, weight, bar.label());
        if (bar.unreliable()) {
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

    /** Returns one group as text, for screen readers. */
    private static String describe(Group group) {
        return group.bars().stream()
                .map(bar -> bar.series().name() + " " + bar.label())
                .collect(Collectors.joining(
                        ", ", group.name() + ": ", "; lower bound " + Format.seconds(group.boundSeconds()) + "."));
    }
}
