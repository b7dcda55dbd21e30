package dev.banyan.bench.demo;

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
    Meter meter(String task, long totalBytes);

    /** The progress indicator of the transfer. Not thread-safe. */
    interface Meter extends AutoCloseable {
        /**
         * Updates the progress.
         *
         * @param bytes the received fraction at the living receivers, times the meter's total; never decreases
         * @param complete the number of receivers that have the whole file
         * @param receivers the number of living receivers
         */
        void update(long bytes, int complete, int receivers);

        @Override
        void close();
    }
}
