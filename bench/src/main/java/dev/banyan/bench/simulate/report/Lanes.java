package dev.banyan.bench.simulate.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Intervals in named rows along a time axis, as SVG. Each interval shows its description when the pointer is on it. */
public final class Lanes {
    private static final int WIDTH = 1_200;
    private static final int LEFT = 100;
    private static final int RIGHT = 20;
    private static final int TOP = 48;
    private static final int BOTTOM = 44;
    private static final int ROW = 20;
    private static final int BAR = 14;
    private static final int LEGEND_STEP = 110;
    private static final double BAR_WIDTH_MIN = 1;

    private record Bar(int colour, double from, double to, String description) {}

    private final String title;
    private final String axis;
    private final List<String> legend;
    private final Map<String, List<Bar>> lanes = new LinkedHashMap<>();
    private double end = 1;

    /** @param legend the meaning of each colour; at most {@link Plot#CURVES_MAX} */
    public Lanes(String title, String axis, List<String> legend) {
        this.title = title;
        this.axis = axis;
        this.legend = List.copyOf(legend);
    }

    /**
     * Adds an interval. Lanes appear in the order of their first intervals.
     *
     * @param colour an index of the legend
     */
    public void add(String lane, int colour, double from, double to, String description) {
        lanes.computeIfAbsent(lane, name -> new ArrayList<>()).add(new Bar(colour, from, to, description));
        end = Math.max(end, to);
    }

    String svg() {
        int bottom = TOP + lanes.size() * ROW;
        StringBuilder svg = new StringBuilder();
        append(
                svg,
                "<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">",
                WIDTH,
                bottom + BOTTOM,
                Text.escaped(title));
        append(svg, "<text class=\"title\" x=\"%d\" y=\"18\">%s</text>", LEFT, Text.escaped(title));
        for (int i = 0; i < legend.size(); i++) {
            int x = LEFT + i * LEGEND_STEP;
            append(svg, "<rect class=\"c%d\" x=\"%d\" y=\"28\" width=\"12\" height=\"10\"/>", i + 1, x);
            append(svg, "<text x=\"%d\" y=\"37\">%s</text>", x + 18, Text.escaped(legend.get(i)));
        }
        for (double tick : Plot.ticks(new Plot.Axis(axis, false), 0, end)) {
            append(
                    svg,
                    "<line class=\"grid\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%d\"/>",
                    x(tick),
                    x(tick),
                    TOP,
                    bottom);
            append(
                    svg,
                    "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s</text>",
                    x(tick),
                    bottom + 16,
                    Text.number(tick));
        }
        append(
                svg,
                "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>",
                WIDTH / 2,
                bottom + 36,
                Text.escaped(axis));
        int y = TOP;
        for (Map.Entry<String, List<Bar>> lane : lanes.entrySet()) {
            draw(svg, lane.getKey(), lane.getValue(), y);
            y += ROW;
        }
        return svg.append("</svg>\n").toString();
    }

    private void draw(StringBuilder svg, String name, List<Bar> bars, int y) {
        append(svg, "<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>", LEFT - 8, y + BAR - 3, Text.escaped(name));
        for (Bar bar : bars) {
            append(
                    svg,
                    "<rect class=\"c%d\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" opacity=\".7\"><title>%s</title></rect>",
                    bar.colour() + 1,
                    x(bar.from()),
                    y,
                    Math.max(BAR_WIDTH_MIN, x(bar.to()) - x(bar.from())),
                    BAR,
                    Text.escaped(bar.description()));
        }
    }

    private double x(double time) {
        return LEFT + time / end * (WIDTH - LEFT - RIGHT);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is not a dependency
    private static void append(StringBuilder svg, String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
