package dev.banyan.server.access;

/** Makes text from a client safe for logs, histories and terminals. */
public final class PlainText {
    private static final int CHARS_MAX = 256;

    private PlainText() {}

    /** Replaces control and formatting characters with '?', and truncates the text to 256 characters. */
    public static String of(String text) {
        return of(text, CHARS_MAX);
    }

    static String of(String text, int charsMax) {
        String shown = text.length() > charsMax ? text.substring(0, charsMax - 3) + "..." : text;
        return shown.replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]", "?");
    }
}
