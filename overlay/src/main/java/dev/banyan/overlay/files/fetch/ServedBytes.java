package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent.From;
import java.util.concurrent.atomic.LongAdder;

/** Counts the downloaded bytes that this node has served to its clients, by source: cache, group or origin. Thread-safe. */
public final class ServedBytes {
    private final LongAdder cache = new LongAdder();
    private final LongAdder group = new LongAdder();
    private final LongAdder origin = new LongAdder();

    public void add(From source, long bytes) {
        counter(source).add(bytes);
    }

    /** Returns the bytes from one source. Those of an undecided source count as the group's. */
    public long total(From source) {
        return counter(source).sum();
    }

    private LongAdder counter(From source) {
        return switch (source) {
            case STORE -> cache;
            case ORIGIN -> origin;
            case GROUP, UNDECIDED -> group;
        };
    }
}
