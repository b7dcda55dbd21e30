package dev.banyan.bench.harness;

/** Receives the progress of a benchmark. */
public interface Watcher {
    /** Reports that {@code done} of {@code total} steps have finished, and names the current activity. */
    void progress(int done, int total, String activity);

    /** Reports a remark that is not part of the results. */
    void note(String line);
}
