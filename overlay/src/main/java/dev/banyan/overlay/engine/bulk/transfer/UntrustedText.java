package dev.banyan.overlay.engine.bulk.transfer;

import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Truncates and sanitises text from a peer or a file before it is included in a message. */
public final class UntrustedText {
    /** Maximum length of the text that {@link #sanitiseReason} returns, in characters. */
    static final int REASON_CHARS_MAX = 200;

    private static final int QUOTED_CHARS_MAX = 80;
    private static final int WORD_CHARS_MAX = 60;
    private static final Pattern LONG_WORD = Pattern.compile("\\S{" + (WORD_CHARS_MAX + 1) + ",}");
    private static final String ELLIPSIS = "...";

    private UntrustedText() {}

    /** Returns the text quoted, truncated and without control characters, so that it is safe to log. */
    static String quoted(String text) {
        return "'" + printable(text, QUOTED_CHARS_MAX) + "'";
    }

    /**
     * Returns an explanation, such as an error message, without control characters and shortened to at most {@link
     * #REASON_CHARS_MAX} characters. If the text is too long, long words such as paths are abbreviated first, and then
     * the whole text if necessary. Each abbreviation removes the middle rather than the end, because an error message
     * usually ends with the cause.
     */
    public static String sanitiseReason(String text) {
        String cleaned = printable(text, text.length());
        return cleaned.length() <= REASON_CHARS_MAX
                ? cleaned
                : abbreviate(
                        LONG_WORD
                                .matcher(cleaned)
                                .replaceAll(word -> Matcher.quoteReplacement(abbreviate(word.group(), WORD_CHARS_MAX))),
                        REASON_CHARS_MAX);
    }

    /** The text, with "..." in place of its middle if it is longer than {@code charsMax}, which must be at least 10. */
    public static String abbreviate(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        int half = (charsMax - ELLIPSIS.length()) / 2;
        int headEnd = Character.isLowSurrogate(text.charAt(half)) ? half - 1 : half;
        int tailStart = text.length() - half;
        return text.substring(0, headEnd)
                + ELLIPSIS
                + text.substring(Character.isLowSurrogate(text.charAt(tailStart)) ? tailStart + 1 : tailStart);
    }

    /**
     * Returns the last lines without control characters: at most {@code linesMax} lines, and about {@code charsMax}
     * characters in all.
     */
    public static List<String> lastLines(List<String> lines, int linesMax, int charsMax) {
        ArrayDeque<String> last = new ArrayDeque<>();
        int remainingChars = charsMax;
        for (int index = lines.size() - 1; index >= 0 && last.size() < linesMax && remainingChars > 0; index--) {
            String line = printable(lines.get(index), remainingChars);
            last.addFirst(line);
            remainingChars -= line.length();
        }
        return List.copyOf(last);
    }

    /**
     * Replaces control characters and unpaired surrogates (which cannot be encoded) with '?'. A text longer than {@code
     * charsMax} is truncated at a code point boundary, and "..." is appended.
     */
    private static String printable(String text, int charsMax) {
        StringBuilder out = new StringBuilder(Math.min(text.length(), charsMax));
        int index = 0;
        while (index < text.length()) {
            int character = text.codePointAt(index);
            index += Character.charCount(character);
            if (index > charsMax) {
                return out + "...";
            }
            boolean isPrintable =
                    !Character.isISOControl(character) && Character.getType(character) != Character.SURROGATE;
            out.appendCodePoint(isPrintable ? character : '?');
        }
        return out.toString();
    }
}
