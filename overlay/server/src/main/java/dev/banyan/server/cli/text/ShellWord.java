package dev.banyan.server.cli.text;

import java.util.regex.Pattern;

/** Quotes arguments of the commands that messages suggest. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_./:@%+=,-]+");

    private ShellWord() {}

    /** Returns the text as one shell word, quoted if necessary. */
    public static String of(Object text) {
        String word = text.toString();
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
