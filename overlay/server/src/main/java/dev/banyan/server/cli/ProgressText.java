package dev.banyan.server.cli;

import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Wrapping;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import me.tongfei.progressbar.ProgressBarRenderer;
import me.tongfei.progressbar.ProgressState;

/**
 * Renders a progress line. On a narrow terminal, whole parts are omitted, least important first, and the bar gets the remaining
 * width.
 */
final class ProgressText implements ProgressBarRenderer {
    private static final int BAR_COLUMNS_MIN = 12;
    private static final int BAR_COLUMNS_MAX = 32;

    private final LongFunction<String> formatAmount;
    private volatile Duration priorElapsed = Duration.ZERO;

    /**
     * A part of the line.
     *
     * @param rank the part with the highest rank is omitted first
     */
    private record Part(String text, int rank) {}

    /** @param formatAmount formats an amount with its unit */
    ProgressText(LongFunction<String> formatAmount) {
        this.formatAmount = formatAmount;
    }

    /** See {@link Progress#setPriorElapsed}. */
    void setPriorElapsed(Duration time) {
        priorElapsed = time;
    }

    @Override
    public String render(ProgressState state, int width) {
        String line = line(
                state.getTaskName(),
                state.getCurrent(),
                state.getMax(),
                state.getElapsedAfterStart().plus(priorElapsed),
                state.getExtraMessage().strip(),
                width);
        // Overwrite the rest of the previous line.
        return line + " ".repeat(Math.max(0, width - line.length()));
    }

    /** @param remark a short text, such as the number of verified recipients; may be empty */
    String line(String task, long done, long total, Duration elapsed, String remark, int width) {
        String percentage = Format.progress(done, total);
        double seconds = elapsed.toMillis() / 1e3;
        boolean hasRate = done > 0 && seconds > 0;
        List<Part> parts = List.of(
                new Part(formatAmount.apply(done) + " of " + formatAmount.apply(total), 4),
                new Part(hasRate ? formatAmount.apply(Math.round(done / seconds)) + "/s" : "", 3),
                new Part(hasRate && done < total ? timeLeft(seconds * (total - done) / done) : "", 2),
                new Part(remark, 1));
        String name = Wrapping.shorten(task, width - widthWithGap(percentage) - widthWithGap(remark));
        int room = width - name.length() - widthWithGap(percentage);
        Set<Part> shown = new HashSet<>();
        for (Part part : parts.stream()
                .filter(part -> !part.text().isEmpty())
                .sorted(Comparator.comparingInt(Part::rank))
                .toList()) {
            if (widthWithGap(part.text()) > room) {
                break;
            }
            shown.add(part);
            room -= widthWithGap(part.text());
        }
        return name + " " + percentage + bar(done, total, room)
                + parts.stream()
                        .filter(shown::contains)
                        .map(part -> "  " + part.text())
                        .collect(Collectors.joining());
    }

    private static int widthWithGap(String text) {
        return text.isEmpty() ? 0 : text.length() + 2;
    }

    private static String timeLeft(double seconds) {
        return Format.estimate(seconds) + " left";
    }

    private static String bar(long done, long total, int room) {
        if (room < BAR_COLUMNS_MIN) {
            return "";
        }
        int innerColumns = Math.min(room, BAR_COLUMNS_MAX) - 3;
        int filledColumns = done >= total ? innerColumns : (int) (innerColumns * (double) done / total);
        return " [" + "=".repeat(filledColumns) + " ".repeat(innerColumns - filledColumns) + "]";
    }
}
