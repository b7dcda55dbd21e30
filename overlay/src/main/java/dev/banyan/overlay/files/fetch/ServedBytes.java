package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.FetchedContent.From;
import java.util.concurrent.atomic.LongAdder;

/** Counts the downloaded bytes that this node has served to its clients, by source: cache, group or origin. Thread-safe. */
public final class ServedBytes {
    private final LongAdder store = new LongAdder();
    private final LongAdder group = new LongAdder();
    private final LongAdder origin = new LongAdder();

    public void add(From from, long bytes) {
        counter(from).add(bytes);
    }

    /** Returns the bytes from one source. Those of an undecided source count as the group's. */
    public long from(From from) {
        return counter(from).sum();
    }

    private LongAdder counter(From from) {
        return switch (from) {
            case STORE -> store;
            case ORIGIN -> origin;
            case GROUP, UNDECIDED -> group;
        };
    }
}
