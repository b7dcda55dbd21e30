package dev.banyan.overlay.net.link.frame;

/** Truncates texts for the wire, and sanitises texts from peers for logging. */
public final class Texts {
    /** The maximum length of a human-readable text in a frame, in characters. */
    static final int MAX_CHARS = 500;

    private Texts() {}

    public static String truncate(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS);
    }

    /** Truncates the text and replaces control characters, so that a peer cannot inject lines into the log. */
    public static String printable(String text) {
        String cut = truncate(text);
        StringBuilder result = new StringBuilder(cut.length());
        cut.codePoints().forEach(c -> result.appendCodePoint(Character.isISOControl(c) ? '?' : c));
        return result.toString();
    }
}
