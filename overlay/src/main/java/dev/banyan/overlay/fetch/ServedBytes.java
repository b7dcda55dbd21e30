package dev.banyan.overlay.fetch;

import dev.banyan.overlay.FetchedContent.From;
import java.util.concurrent.atomic.LongAdder;

/** Counts what clients of this node got of fetched content, by where the node had it from. Any thread. */
public final class ServedBytes {
    private final LongAdder store = new LongAdder();
    private final LongAdder group = new LongAdder();
    private final LongAdder origin = new LongAdder();

    public ServedBytes() {}

    /** A client got so much. */
    public void add(From from, long bytes) {
        switch (from) {
            case STORE -> store.add(bytes);
            case ORIGIN -> origin.add(bytes);
            case GROUP, UNDECIDED -> group.add(bytes);
        }
    }

    /** Of content that was here. */
    public long fromStore() {
        return store.sum();
    }

    /** Of content that other members had or fetched. */
    public long fromGroup() {
        return group.sum();
    }

    /** Of content that this node fetched. */
    public long fromOrigin() {
        return origin.sum();
    }
}
