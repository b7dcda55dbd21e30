package dev.banyan.server.cli.text;

import java.util.regex.Pattern;

/** Texts in commands that users are told to type. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_./:@%+=,-]+");

    private ShellWord() {}

    /** The text as one word of a shell, in quotes if it needs them. */
    public static String of(Object text) {
        String word = text.toString();
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
