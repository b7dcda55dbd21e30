package dev.banyan.overlay.base.platform;

import java.util.List;
import java.util.regex.Pattern;

/** The command interpreter of an operating system. */
public enum CommandShell {
    /** {@code /bin/sh}. */
    POSIX("[\\p{L}\\p{N}_./:@%+=,-]+") {
        @Override
        public List<String> command(String line) {
            return List.of("/bin/sh", "-c", line);
        }

        @Override
        String quote(String word) {
            return "'" + word.replace("'", "'\\''") + "'";
        }
    },

    /** {@code cmd.exe}. Its quoted words are also valid in PowerShell, unless they contain {@code $} or a backtick. */
    CMD("[\\p{L}\\p{N}_./:+\\\\-]+") {
        @Override
        public List<String> command(String line) {
            // The JDK passes a quoted argument unchanged, and /s removes only the outer quotes.
            return List.of("cmd.exe", "/d", "/s", "/c", '"' + line + '"');
        }

        @Override
        String quote(String word) {
            // Backslashes are escapes only before a quote, including the closing one, so double only those.
            return '"' + word.replaceAll("(\\\\*)\"", "$1$1\"\"").replaceAll("(\\\\+)$", "$1$1") + '"';
        }
    };

    private final Pattern needsNoQuotes;

    CommandShell(String needsNoQuotes) {
        this.needsNoQuotes = Pattern.compile(needsNoQuotes);
    }

    /** The interpreter of this system. */
    public static CommandShell current() {
        return OperatingSystem.current() == OperatingSystem.WINDOWS ? CMD : POSIX;
    }

    /** The program and arguments that run a command line. */
    public abstract List<String> command(String line);

    /** Whether an environment variable with this value could inject shell syntax. {@code cmd.exe} expands variables before it parses a line. */
    public boolean risksInjection(String value) {
        return this == CMD && value.chars().anyMatch(c -> c < ' ' || "\"&|<>^%!()".indexOf(c) >= 0);
    }

    /** Whether this exit code means that a program was not found, or is not executable. */
    public boolean isStartFailure(int exitCode) {
        return exitCode == 126 || exitCode == 127 || (this == CMD && exitCode == 9009);
    }

    abstract String quote(String word);

    /** Returns the text as one argument, quoted if necessary. */
    public String quoteIfNeeded(String text) {
        return needsNoQuotes.matcher(text).matches() ? text : quote(text);
    }
}
