package dev.banyan.bench.demo;

import dev.banyan.server.cli.Progress;

/** The output of the demo. Several threads may print concurrently. */
public interface Screen {
    /** The kind of a line, which determines its colour on a terminal. */
    enum Tone {
        PLAIN,
        GOOD,
        BAD,
        FAINT
    }

    /** Prints a line of the main output. */
    void print(Tone tone, String line);

    default void print(String line) {
        print(Tone.PLAIN, line);
    }

    /** Prints a diagnostic message about the demo itself. */
    void note(String line);

    /** Whether {@link #print} shows characters beyond ASCII. */
    boolean supportsUnicode();

    /** Starts a progress indicator. At most one is open at a time. */
    Progress progress(String task, long totalBytes);
}
