package dev.banyan.bench.simulate.report;

import dev.banyan.bench.simulate.SimulationRun.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A plot of curves as SVG, coloured by the style sheet of the page around it. */
public final class Plot {
    /** The number of colours in the style sheet. */
    public static final int CURVES_MAX = 4;

    private static final int WIDTH = 560;
    private static final int HEIGHT = 356;
    private static final int LEFT = 64;
    private static final int RIGHT = 16;
    private static final int TOP = 68;
    private static final int BOTTOM = 48;
    private static final int TICKS = 6;
    /** With more points, markers would hide the line. */
    private static final int MARKED_POINTS_MAX = 16;

    private static final int LEGEND_COLUMNS = 2;
    private static final int LEGEND_STEP = 230;
    private static final int LEGEND_LINE = 16;
    private static final String X_LABEL = "<text class=\"label\" x=\"%d\" y=\"%d\" text-anchor=\"middle\">%s</text>\n";
    private static final String Y_LABEL =
            "<text class=\"label\" transform=\"translate(14 %d) rotate(-90)\" text-anchor=\"middle\">%s</text>\n";
    private static final String MARKER =
            "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"4\"><title>%s</title></circle>\n";

    /**
     * An axis.
     *
     * @param label the axis title, including the unit
     * @param logarithmic whether the scale is logarithmic (base 2), which requires positive values
     */
    public record Axis(String label, boolean logarithmic) {
        double scaled(double value) {
            return logarithmic ? Math.log(value) / Math.log(2) : value;
        }
    }

    private record Curve(String name, List<Point> points) {}

    private final String title;
    private final Axis x;
    private final Axis y;
    private final List<Curve> curves = new ArrayList<>();
    // The range of the points, after Axis.scaled has been applied.
    private double xMin = Double.POSITIVE_INFINITY;
    private double xMax = Double.NEGATIVE_INFINITY;
    private double yMin;
    private double yMax = Double.NEGATIVE_INFINITY;

    /** Creates a plot without curves. */
    public Plot(String title, Axis x, Axis y) {
        this.title = title;
        this.x = x;
        this.y = y;
        this.yMin = y.logarithmic() ? Double.POSITIVE_INFINITY : 0;
    }

    /** Adds a curve, unless it has no points. Colours are assigned in the order of addition. */
    public Plot curve(String name, List<Point> points) {
        if (points.isEmpty()) {
            return this;
        }
        curves.add(new Curve(name, points));
        for (Point point : points) {
            xMin = Math.min(xMin, x.scaled(point.x()));
            xMax = Math.max(xMax, x.scaled(point.x()));
            yMin = Math.min(yMin, y.scaled(point.y()));
            yMax = Math.max(yMax, y.scaled(point.y()));
        }
        return this;
    }

    /** The plot; empty if there are no points. */
    String svg() {
        if (curves.isEmpty()) {
            return "";
        }
        xMax = xMax > xMin ? xMax : xMin + 1;
        yMax = yMax > yMin ? yMax : yMin + 1;
        Svg svg = new Svg(WIDTH, HEIGHT, LEFT, title);
        ticks(x, xMin, xMax).forEach(tick -> xTick(svg, xAt(tick), label(x, tick)));
        ticks(y, yMin, yMax).forEach(tick -> yTick(svg, yAt(tick), label(y, tick)));
        svg.add(X_LABEL, (LEFT + WIDTH - RIGHT) / 2, HEIGHT - 8, x.label());
        svg.add(Y_LABEL, (TOP + HEIGHT - BOTTOM) / 2, y.label());
        for (int i = 0; i < curves.size(); i++) {
            draw(svg, curves.get(i), i);
        }
        return svg.end();
    }

    private void draw(Svg svg, Curve curve, int index) {
        String colour = "c" + (index + 1);
        String line = curve.points().stream()
                .map(point ->
                        String.format(Locale.ROOT, "%.1f,%.1f", xAt(x.scaled(point.x())), yAt(y.scaled(point.y()))))
                .collect(Collectors.joining(" "));
        svg.add("<polyline class=\"line %s\" points=\"%s\"/>\n", colour, line);
        if (curve.points().size() <= MARKED_POINTS_MAX) {
            for (Point point : curve.points()) {
                String tooltip = curve.name() + ": " + Svg.number(point.x()) + ", " + Svg.number(point.y());
                svg.add(MARKER, colour, xAt(x.scaled(point.x())), yAt(y.scaled(point.y())), tooltip);
            }
        }
        int left = LEFT + index % LEGEND_COLUMNS * LEGEND_STEP;
        int top = 29 + index / LEGEND_COLUMNS * LEGEND_LINE;
        svg.add("<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"12\" height=\"4\"/>", colour, left, top);
        svg.add("<text class=\"legend\" x=\"%d\" y=\"%d\">%s</text>\n", left + 18, top + 6, curve.name());
    }

    private static void xTick(Svg svg, double at, String label) {
        int bottom = HEIGHT - BOTTOM;
        svg.add("<line class=\"grid\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%d\"/>", at, at, TOP, bottom);
        svg.add("<text class=\"tick\" x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s</text>\n", at, bottom + 16, label);
    }

    private static void yTick(Svg svg, double at, String label) {
        svg.add("<line class=\"grid\" x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\"/>", LEFT, WIDTH - RIGHT, at, at);
        svg.add("<text class=\"tick\" x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%s</text>\n", LEFT - 8, at + 4, label);
    }

    private static String label(Axis axis, double tick) {
        return Svg.number(axis.logarithmic() ? Math.pow(2, tick) : tick);
    }

    /** Returns about six round values within the range. */
    static List<Double> ticks(Axis axis, double min, double max) {
        double raw = (max - min) / TICKS;
        double power = Math.pow(10, Math.floor(Math.log10(raw)));
        double step = axis.logarithmic()
                ? Math.max(1, Math.ceil(raw))
                : raw <= power ? power : raw <= 2 * power ? 2 * power : raw <= 5 * power ? 5 * power : 10 * power;
        List<Double> ticks = new ArrayList<>();
        for (double i = Math.ceil(min / step - 1e-9); i * step <= max + step * 1e-9; i++) {
            ticks.add(i * step);
        }
        return ticks;
    }

    private double xAt(double scaled) {
        return LEFT + (scaled - xMin) / (xMax - xMin) * (WIDTH - LEFT - RIGHT);
    }

    private double yAt(double scaled) {
        return HEIGHT - BOTTOM - (scaled - yMin) / (yMax - yMin) * (HEIGHT - TOP - BOTTOM);
    }
}
