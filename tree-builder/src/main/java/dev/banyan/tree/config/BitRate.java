package dev.banyan.tree.config;

import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A bit rate in human-readable form: {@code 400mbit}, {@code 1.5gbit}, {@code 64 kbit/s}, or a plain number of bits per
 * second. Units are decimal and case-insensitive, as in the Linux command {@code tc}.
 *
 * @param bitsPerSecond 0 or more
 */
public record BitRate(long bitsPerSecond) {
    /** The upper bound for plausible network rates and for rate limits, in bits per second. */
    public static final long MAX_BITS_PER_SECOND = 1_000_000_000_000L;

    private static final Pattern SYNTAX =
            Pattern.compile("(\\d{1,18}(?:\\.\\d{1,12})?) ?(?:([kmgt]?)bit(?:/s)?)?", Pattern.CASE_INSENSITIVE);
    private static final String PREFIXES = "kmgt";

    public BitRate {
        if (bitsPerSecond < 0) {
            throw new IllegalArgumentException("a rate must not be negative, was " + bitsPerSecond);
        }
    }

    /**
     * Parses a rate such as {@code 400mbit}.
     *
     * @throws IllegalArgumentException if the text is not a rate or not a whole number of bits per second; the message
     *     quotes the text
     */
    public static BitRate parse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        if (matcher.matches()) {
            String prefix = matcher.group(2);
            int powerOf1000 = prefix == null || prefix.isEmpty()
                    ? 0
                    : 1 + PREFIXES.indexOf(Character.toLowerCase(prefix.charAt(0)));
            try {
                return new BitRate(new BigDecimal(matcher.group(1))
                        .movePointRight(3 * powerOf1000)
                        .longValueExact());
            } catch (ArithmeticException e) {
                throw new IllegalArgumentException(
                        "a rate must be a whole number of bits per second, was '" + text + "'", e);
            }
        }
        throw new IllegalArgumentException(
                "a rate must be a number of bits per second or have a unit, such as 64kbit, 400mbit or 1.5gbit, was '"
                        + text + "'");
    }

    /** The rate in the largest unit in which it is a whole number: {@code 400mbit}. */
    @Override
    public String toString() {
        long amount = bitsPerSecond;
        int powerOf1000 = 0;
        while (amount != 0 && amount % 1000 == 0 && powerOf1000 < PREFIXES.length()) {
            amount /= 1000;
            powerOf1000++;
        }
        return amount + (powerOf1000 == 0 ? "" : PREFIXES.substring(powerOf1000 - 1, powerOf1000)) + "bit";
    }
}
