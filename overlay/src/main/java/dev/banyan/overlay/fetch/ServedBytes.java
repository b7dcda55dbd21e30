package dev.banyan.overlay.fetch;

import dev.banyan.overlay.FetchedContent.From;
import java.util.concurrent.atomic.LongAdder;

/** Counts the downloaded bytes that this node has served to its clients, by where it got them. Any thread. */
public final class ServedBytes {
    private final LongAdder store = new LongAdder();
    private final LongAdder group = new LongAdder();
    private final LongAdder origin = new LongAdder();

    public ServedBytes() {}

    public void add(From from, long bytes) {
        switch (from) {
            case STORE -> store.add(bytes);
            case ORIGIN -> origin.add(bytes);
            case GROUP, UNDECIDED -> group.add(bytes);
        }
    }

    /** Bytes that were already in the cache. */
    public long fromStore() {
        return store.sum();
    }

    /** Bytes that were received from other members. */
    public long fromGroup() {
        return group.sum();
    }

    /** Bytes that this node downloaded from their origin. */
    public long fromOrigin() {
        return origin.sum();
    }
}
