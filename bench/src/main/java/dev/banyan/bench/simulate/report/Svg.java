package dev.banyan.bench.simulate.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.stream.Stream;

/** An SVG chart under construction. The style sheet of {@link PlotPage} defines the colours. */
final class Svg {
    private static final MathContext DIGITS = new MathContext(4);

    private final StringBuilder markup = new StringBuilder();

    /** Begins a chart, and draws its title at the x coordinate {@code left}. All sizes are in pixels. */
    Svg(int width, int height, int left, String title) {
        add("<svg viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">\n", width, height, title);
        add("<text class=\"title\" x=\"%d\" y=\"18\">%s</text>\n", left, title);
    }

    /** Appends formatted markup, and escapes the arguments that are strings. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is not a dependency
    void add(String format, Object... arguments) {
        Object[] escapedArguments = Stream.of(arguments)
                .map(argument -> argument instanceof String text ? escaped(text) : argument)
                .toArray();
        markup.append(String.format(Locale.ROOT, format, escapedArguments));
    }

    String end() {
        return markup + "</svg>\n";
    }

    static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /** Formats at most four significant digits, without trailing zeros. */
    static String number(double value) {
        BigDecimal rounded = new BigDecimal(value).round(DIGITS);
        return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
    }
}
