package dev.banyan.overlay.base.platform;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Recovers arguments from the command line that {@code banyan.cmd} saves in an environment variable. {@code java.exe}
 * damages arguments in two ways:
 *
 * <ul>
 *   <li>Characters outside the ANSI code page become similar letters or question marks, which are then expanded as wildcards.
 *   <li>In {@code "C:\my dir\"}, which PowerShell's tab completion produces, the last backslash escapes the quote.
 * </ul>
 */
public final class WindowsArguments {
    /**
     * The system property that names the environment variable. Child processes inherit the variable but not the
     * property, so they ignore the variable.
     */
    private static final String PROPERTY = "banyan.arguments-variable";

    private WindowsArguments() {}

    /** The arguments as they were typed, given those of {@code main}. */
    public static String[] asTyped(String[] given) {
        return Optional.ofNullable(System.getProperty(PROPERTY))
                .map(System::getenv)
                .flatMap(line -> recover(line, Encodings.ofArguments(System.getProperties())))
                .map(words -> words.toArray(String[]::new))
                .orElse(given);
    }

    /** Returns the arguments without expanding wildcards; empty if the arguments that Java has parsed are correct. */
    static Optional<List<String>> recover(String line, Charset codePage) {
        Optional<List<String>> standard = split(line, false);
        if (standard.isEmpty()) {
            return split(line, true).or(() -> split(line + '"', false));
        }
        return codePage.newEncoder().canEncode(line) ? Optional.empty() : standard;
    }

    /**
     * Splits a line into arguments as the C runtime does. Returns empty if a quote is left open.
     *
     * @param allowsTrailingBackslash whether a quote at the end of a word closes the quoted text even after a backslash
     */
    private static Optional<List<String>> split(String line, boolean allowsTrailingBackslash) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean isInWord = false;
        boolean isQuoted = false;
        int backslashes = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '"') {
                boolean isEscaped = backslashes % 2 == 1;
                if (isEscaped && allowsTrailingBackslash && isQuoted && endsWord(line, i + 1)) {
                    isQuoted = false;
                } else {
                    word.setLength(word.length() - (backslashes + 1) / 2);
                    if (isEscaped) {
                        word.append(c);
                    } else if (isQuoted && line.startsWith("\"", i + 1)) {
                        word.append(line.charAt(++i));
                    } else {
                        isQuoted = !isQuoted;
                    }
                }
                isInWord = true;
            } else if (isQuoted || !endsWord(line, i)) {
                word.append(c);
                isInWord = true;
            } else if (isInWord) {
                words.add(word.toString());
                word.setLength(0);
                isInWord = false;
            }
            backslashes = c == '\\' ? backslashes + 1 : 0;
        }
        if (isInWord) {
            words.add(word.toString());
        }
        return isQuoted ? Optional.empty() : Optional.of(words);
    }

    private static boolean endsWord(String line, int index) {
        return index == line.length() || line.charAt(index) == ' ' || line.charAt(index) == '\t';
    }
}
