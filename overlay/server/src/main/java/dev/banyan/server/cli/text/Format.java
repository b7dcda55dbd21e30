package dev.banyan.server.cli.text;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Formats sizes, rates, times, counts and lists of names for people. Uses decimal units, and ignores the locale. */
public final class Format {
    private static final Pattern UNPRINTABLE =
            Pattern.compile("[\\x00-\\x08\\x0A-\\x1F\\x7F-\\x9F\\x{2028}-\\x{202E}\\x{2066}-\\x{2069}]");

    /** The maximum number of names in one message. */
    public static final int NAMES_MAX = 50;

    private Format() {}

    /** Replaces line ends, other control characters except tabs, and overrides of the text's direction with their JSON escapes. */
    public static String printable(String text) {
        return UNPRINTABLE.matcher(text).replaceAll(found -> switch (found.group()) {
            case "\n" -> "\\\\n";
            case "\r" -> "\\\\r";
            default -> "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0));
        });
    }

    /** Formats a size, as in {@code 128.7 MB}. */
    public static String bytes(long bytes) {
        return scaled(bytes, "bytes", "kB", "MB", "GB", "TB");
    }

    /** Formats a rate, as in {@code 400.0 Mbit/s}. */
    public static String bitRate(long bitsPerSecond) {
        return scaled(bitsPerSecond, "bit/s", "kbit/s", "Mbit/s", "Gbit/s", "Tbit/s");
    }

    private static String scaled(long amount, String baseUnit, String... largerUnits) {
        if (amount < 1_000) {
            return amount + " " + baseUnit;
        }
        double value = amount / 1e3;
        int unit = 0;
        while (value >= 1_000 && unit < largerUnits.length - 1) {
            value /= 1_000;
            unit++;
        }
        return decimal(value, 1) + " " + largerUnits[unit];
    }

    /** Formats a time, as in {@code 41 ms} or {@code 0.4 ms}. */
    public static String millis(Duration duration) {
        return millis(duration.toNanos() / (double) TimeUnit.MILLISECONDS.toNanos(1));
    }

    /** Formats a time, as in {@code 41 ms} or {@code 0.4 ms}. */
    public static String millis(double millis) {
        return decimal(millis, millis < 10 ? 1 : 0) + " ms";
    }

    /** Formats a time, as in {@code 11.3 s}. */
    public static String seconds(double seconds) {
        return decimal(seconds, 1) + " s";
    }

    /** Formats an age or uptime like {@link Durations#formatRounded}, with days, as in {@code 3 d 4 h}. A negative age (clock skew) shows as zero. */
    public static String duration(Duration duration) {
        if (!duration.isPositive()) {
            return Durations.format(Duration.ZERO);
        }
        return duration.toDays() == 0
                ? Durations.formatRounded(duration)
                : duration.toDays() + " d " + duration.toHoursPart() + " h";
    }

    /** Formats an estimated time, rounded up to whole seconds. */
    public static String estimate(double seconds) {
        return duration(Duration.ofSeconds((long) Math.ceil(seconds)));
    }

    /** Formats a fraction, as in {@code 35 %} for 0.35. */
    public static String percent(double fraction) {
        return decimal(fraction * 100, 0) + " %";
    }

    /** Formats progress, rounded down so that only completion shows as {@code 100 %}. A total of 0 counts as complete. */
    public static String progress(long part, long whole) {
        return (part >= whole ? 100 : part * 100 / whole) + " %";
    }

    /** Lists the first {@value #NAMES_MAX} names and counts the others, as in {@code a, b and 3 more}. */
    public static String names(List<String> names) {
        return names(names, NAMES_MAX);
    }

    /** Lists the first {@code max} names and counts the others. */
    public static String names(List<String> names, int max) {
        return NameList.abbreviated(names, max);
    }

    /** Formats a count with its noun, as in {@code 1 child} or {@code 3 children}. */
    public static String count(long count, String singular, String plural) {
        return count + " " + (count == 1 ? singular : plural);
    }

    /** Formats a number with {@code digits} decimal places, as in {@code 2.66}. */
    public static String decimal(double value, int digits) {
        return String.format(Locale.ROOT, "%." + digits + "f", value);
    }
}
