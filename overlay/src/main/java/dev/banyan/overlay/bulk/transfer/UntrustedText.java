package dev.banyan.overlay.bulk.transfer;

import java.util.ArrayDeque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps texts that came from a peer or a file short and printable before they enter messages. */
public final class UntrustedText {
    /** Longest reason that travels in a result, in characters. */
    static final int REASON_CHARS_MAX = 200;

    private static final int QUOTED_CHARS_MAX = 80;
    private static final int WORD_CHARS_MAX = 60;
    private static final Pattern LONG_WORD = Pattern.compile("\\S{" + (WORD_CHARS_MAX + 1) + ",}");
    private static final String ELLIPSIS = "...";

    private UntrustedText() {}

    /** The text in quotes, cut and without control characters, safe to log. */
    static String quoted(String text) {
        return "'" + printable(text, QUOTED_CHARS_MAX) + "'";
    }

    /**
     * A reason of at most {@link #REASON_CHARS_MAX} characters, without control characters. Long paths lose their middle first, then the text
     * does, because the cause usually follows the path.
     */
    public static String reason(String text) {
        String shown = printable(text, text.length());
        return shown.length() <= REASON_CHARS_MAX
                ? shown
                : abbreviate(
                        LONG_WORD
                                .matcher(shown)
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
        int tail = text.length() - half;
        return text.substring(0, headEnd)
                + ELLIPSIS
                + text.substring(Character.isLowSurrogate(text.charAt(tail)) ? tail + 1 : tail);
    }

    /** The last of these lines, without control characters: at most so many, and about so many characters in all. */
    public static List<String> lastLines(List<String> lines, int linesMax, int charsMax) {
        ArrayDeque<String> last = new ArrayDeque<>();
        int room = charsMax;
        for (int at = lines.size() - 1; at >= 0 && last.size() < linesMax && room > 0; at--) {
            String line = printable(lines.get(at), room);
            last.addFirst(line);
            room -= line.length();
        }
        return List.copyOf(last);
    }

    /** Half of a character that takes two could not be sent. */
    private static String printable(String text, int charsMax) {
        StringBuilder out = new StringBuilder(Math.min(text.length(), charsMax));
        int at = 0;
        while (at < text.length()) {
            int character = text.codePointAt(at);
            at += Character.charCount(character);
            if (at > charsMax) {
                return out + "...";
            }
            boolean isText = !Character.isISOControl(character) && Character.getType(character) != Character.SURROGATE;
            out.appendCodePoint(isText ? character : '?');
        }
        return out.toString();
    }
}
