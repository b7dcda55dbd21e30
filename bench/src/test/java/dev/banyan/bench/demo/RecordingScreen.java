package dev.banyan.bench.demo;

import dev.banyan.server.cli.Progress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A screen whose lines a test can read. */
final class RecordingScreen implements Screen {
    private final List<String> story = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();

    String story() {
        return String.join("\n", story);
    }

    String notes() {
        return String.join("\n", notes);
    }

    @Override
    public void print(Tone tone, String line) {
        story.add(line);
    }

    @Override
    public void note(String line) {
        notes.add(line);
    }

    @Override
    public boolean supportsUnicode() {
        return true;
    }

    @Override
    public Progress progress(String task, long totalBytes) {
        return new Progress() {
            private long before;

            @Override
            public void advanceTo(long bytes) {
                if (bytes < before || bytes > totalBytes) {
                    throw new AssertionError("went from " + before + " to " + bytes + " of " + totalBytes);
                }
                before = bytes;
            }
        };
    }
}
