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
    private static final int MARGIN_LEFT = 64;
    private static final int MARGIN_RIGHT = 16;
    private static final int MARGIN_TOP = 68;
    private static final int MARGIN_BOTTOM = 48;
    private static final int TARGET_TICK_COUNT = 6;
    /** With more points, markers would hide the line. */
    private static final int MARKED_POINTS_MAX = 16;

    private static final int LEGEND_COLUMNS = 2;
    private static final int LEGEND_COLUMN_WIDTH = 230;
    private static final int LEGEND_ROW_HEIGHT = 16;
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
    private final Axis xAxis;
    private final Axis yAxis;
    private final List<Curve> curves = new ArrayList<>();
    // The range of the points, after Axis.scaled has been applied.
    private double xMin = Double.POSITIVE_INFINITY;
    private double xMax = Double.NEGATIVE_INFINITY;
    private double yMin;
    private double yMax = Double.NEGATIVE_INFINITY;

    /** Creates a plot without curves. */
    public Plot(String title, Axis xAxis, Axis yAxis) {
        this.title = title;
        this.xAxis = xAxis;
        this.yAxis = yAxis;
        this.yMin = yAxis.logarithmic() ? Double.POSITIVE_INFINITY : 0;
    }

    /** Adds a curve, unless it has no points. Colours are assigned in the order of addition. */
    public Plot curve(String name, List<Point> points) {
        if (points.isEmpty()) {
            return this;
        }
        curves.add(new Curve(name, points));
        for (Point point : points) {
            xMin = Math.min(xMin, xAxis.scaled(point.x()));
            xMax = Math.max(xMax, xAxis.scaled(point.x()));
            yMin = Math.min(yMin, yAxis.scaled(point.y()));
            yMax = Math.max(yMax, yAxis.scaled(point.y()));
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
        Svg svg = new Svg(WIDTH, HEIGHT, MARGIN_LEFT, title);
        ticks(xAxis, xMin, xMax).forEach(tick -> drawXTick(svg, pixelX(tick), label(xAxis, tick)));
        ticks(yAxis, yMin, yMax).forEach(tick -> drawYTick(svg, pixelY(tick), label(yAxis, tick)));
        svg.add(X_LABEL, (MARGIN_LEFT + WIDTH - MARGIN_RIGHT) / 2, HEIGHT - 8, xAxis.label());
        svg.add(Y_LABEL, (MARGIN_TOP + HEIGHT - MARGIN_BOTTOM) / 2, yAxis.label());
        for (int i = 0; i < curves.size(); i++) {
            draw(svg, curves.get(i), i);
        }
        return svg.end();
    }

    private void draw(Svg svg, Curve curve, int index) {
        String colour = "c" + (index + 1);
        String line = curve.points().stream()
                .map(point -> String.format(
                        Locale.ROOT, "%.1f,%.1f", pixelX(xAxis.scaled(point.x())), pixelY(yAxis.scaled(point.y()))))
                .collect(Collectors.joining(" "));
        svg.add("<polyline class=\"line %s\" points=\"%s\"/>\n", colour, line);
        if (curve.points().size() <= MARKED_POINTS_MAX) {
            for (Point point : curve.points()) {
                String tooltip = curve.name() + ": " + Svg.number(point.x()) + ", " + Svg.number(point.y());
                svg.add(MARKER, colour, pixelX(xAxis.scaled(point.x())), pixelY(yAxis.scaled(point.y())), tooltip);
            }
        }
        int left = MARGIN_LEFT + index % LEGEND_COLUMNS * LEGEND_COLUMN_WIDTH;
        int top = 29 + index / LEGEND_COLUMNS * LEGEND_ROW_HEIGHT;
        svg.add("<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"12\" height=\"4\"/>", colour, left, top);
        svg.add("<text class=\"legend\" x=\"%d\" y=\"%d\">%s</text>\n", left + 18, top + 6, curve.name());
    }

    private static void drawXTick(Svg svg, double pixel, String label) {
        int bottom = HEIGHT - MARGIN_BOTTOM;
        svg.add("<line class=\"grid\" x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%d\"/>", pixel, pixel, MARGIN_TOP, bottom);
        svg.add(
                "<text class=\"tick\" x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%s</text>\n",
                pixel, bottom + 16, label);
    }

    private static void drawYTick(Svg svg, double pixel, String label) {
        svg.add(
                "<line class=\"grid\" x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\"/>",
                MARGIN_LEFT, WIDTH - MARGIN_RIGHT, pixel, pixel);
        svg.add(
                "<text class=\"tick\" x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%s</text>\n",
                MARGIN_LEFT - 8, pixel + 4, label);
    }

    private static String label(Axis axis, double tick) {
        return Svg.number(axis.logarithmic() ? Math.pow(2, tick) : tick);
    }

    /** Returns about six round values within the range. Both the range and the values are {@link Axis#scaled}. */
    static List<Double> ticks(Axis axis, double min, double max) {
        double rawStep = (max - min) / TARGET_TICK_COUNT;
        double magnitude = Math.pow(10, Math.floor(Math.log10(rawStep)));
        double step = axis.logarithmic()
                ? Math.max(1, Math.ceil(rawStep))
                : rawStep <= magnitude
                        ? magnitude
                        : rawStep <= 2 * magnitude
                                ? 2 * magnitude
                                : rawStep <= 5 * magnitude ? 5 * magnitude : 10 * magnitude;
        List<Double> ticks = new ArrayList<>();
        for (double i = Math.ceil(min / step - 1e-9); i * step <= max + step * 1e-9; i++) {
            ticks.add(i * step);
        }
        return ticks;
    }

    private double pixelX(double scaled) {
        return MARGIN_LEFT + (scaled - xMin) / (xMax - xMin) * (WIDTH - MARGIN_LEFT - MARGIN_RIGHT);
    }

    private double pixelY(double scaled) {
        return HEIGHT - MARGIN_BOTTOM - (scaled - yMin) / (yMax - yMin) * (HEIGHT - MARGIN_TOP - MARGIN_BOTTOM);
    }
}
