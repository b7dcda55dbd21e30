package dev.banyan.bench.simulate.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A Gantt chart in SVG: intervals in named rows (lanes) along a time axis, with descriptions as tooltips. */
public final class Lanes {
    private static final int WIDTH = 1_200;
    private static final int LEFT = 100;
    private static final int RIGHT = 20;
    private static final int TOP = 48;
    private static final int BOTTOM = 44;
    private static final int ROW_HEIGHT = 20;
    private static final int BAR_HEIGHT = 14;
    private static final int LEGEND_STEP = 110;
    private static final double BAR_WIDTH_MIN = 1;

    private record Bar(int colour, double from, double to, String description) {}

    private final String title;
    private final String axisLabel;
    private final List<String> legend;
    private final Map<String, List<Bar>> lanes = new LinkedHashMap<>();
    private double axisEnd = 1;

    /** @param legend the meaning of each colour; at most {@link Plot#CURVES_MAX} */
    public Lanes(String title, String axisLabel, List<String> legend) {
        this.title = title;
        this.axisLabel = axisLabel;
        this.legend = List.copyOf(legend);
    }

    /**
     * Adds an interval. Lanes appear in the order of their first intervals.
     *
     * @param colour an index into the legend
     */
    public void add(String lane, int colour, double from, double to, String description) {
        lanes.computeIfAbsent(lane, _ -> new ArrayList<>()).add(new Bar(colour, from, to, description));
        axisEnd = Math.max(axisEnd, to);
    }

    String svg() {
        int bottom = TOP + lanes.size() * ROW_HEIGHT;
        Svg svg = new Svg(WIDTH, bottom + BOTTOM, LEFT, title);
        for (int i = 0; i < legend.size(); i++) {
            int x = LEFT + i * LEGEND_STEP;
            svg.add("<rect class=\"c%d\" x=\"%d\" y=\"28\" width=\"12\" height=\"10\"/>\n", i + 1, x);
            svg.add("<text x=\"%d\" y=\"37\">%s</text>\n", x + 18, legend.get(i));
        }
        for (double tick : Plot.ticks(new Plot.Axis(axisLabel, false), 0, axisEnd)) {
            double x = x(tick);
            svg.add("<line class=\"grid\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%d\"/>\n", x, x, TOP, bottom);
            svg.add("<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s</text>\n", x, bottom + 16, Svg.number(tick));
        }
        svg.add("<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>\n", WIDTH / 2, bottom + 36, axisLabel);
        int y = TOP;
        for (Map.Entry<String, List<Bar>> lane : lanes.entrySet()) {
            draw(svg, lane.getKey(), lane.getValue(), y);
            y += ROW_HEIGHT;
        }
        return svg.end();
    }

    private void draw(Svg svg, String name, List<Bar> bars, int y) {
        svg.add("<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s</text>\n", LEFT - 8, y + BAR_HEIGHT - 3, name);
        for (Bar bar : bars) {
            double width = Math.max(BAR_WIDTH_MIN, x(bar.to()) - x(bar.from()));
            svg.add(
                    "<rect class=\"c%d\" x=\"%.1f\" y=\"%d\" width=\"%.1f\"",
                    bar.colour() + 1, x(bar.from()), y, width);
            svg.add(" height=\"%d\" opacity=\".7\"><title>%s</title></rect>\n", BAR_HEIGHT, bar.description());
        }
    }

    private double x(double time) {
        return LEFT + time / axisEnd * (WIDTH - LEFT - RIGHT);
    }
}
