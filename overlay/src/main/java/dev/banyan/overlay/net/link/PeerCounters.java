package dev.banyan.overlay.net.link;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Byte counters by peer name. A connection obtains its peer's counter once, when it opens, so counting needs no lookup.
 * When the table is full, disconnected peers are evicted in the order in which they disconnected. Connected peers are
 * never evicted, so the table holds at most {@code LinkSettings.countedPeers} or {@code banyan.link.max-connections}
 * peers, whichever is more. Thread-safe.
 */
final class PeerCounters {
    /** The counters of one peer; may be updated from any thread. */
    static final class Counter {
        private final String name;
        private final LongAdder sent = new LongAdder();
        private final LongAdder received = new LongAdder();
        private int connections;

        private Counter(String name) {
            this.name = name;
        }

        void countSent(long bytes) {
            sent.add(bytes);
        }

        void countReceived(long bytes) {
            received.add(bytes);
        }

        private LinkCounters.PeerBytes bytes() {
            return new LinkCounters.PeerBytes(sent.sum(), received.sum());
        }
    }

    private final int peersMax;
    private final Map<String, Counter> connected = new LinkedHashMap<>();
    /** Peers without a connection, in the order in which they disconnected. */
    private final LinkedHashMap<String, Counter> disconnected = new LinkedHashMap<>();

    PeerCounters(int peersMax) {
        this.peersMax = peersMax;
    }

    /** Registers a connection and returns its peer's counter. Must be paired with a call of {@link #closed}. */
    synchronized Counter opened(String name) {
        Counter counter = connected.get(name);
        if (counter == null) {
            counter = disconnected.remove(name);
        }
        if (counter == null) {
            counter = new Counter(name);
        }
        connected.put(name, counter);
        counter.connections++;
        evictExcess();
        return counter;
    }

    /** Unregisters a connection, which must no longer update the counter. */
    synchronized void closed(Counter counter) {
        counter.connections--;
        if (counter.connections == 0) {
            connected.remove(counter.name);
            disconnected.put(counter.name, counter);
            evictExcess();
        }
    }

    synchronized SortedMap<String, LinkCounters.PeerBytes> snapshot() {
        SortedMap<String, LinkCounters.PeerBytes> bytes = new TreeMap<>();
        disconnected.forEach((name, counter) -> bytes.put(name, counter.bytes()));
        connected.forEach((name, counter) -> bytes.put(name, counter.bytes()));
        return bytes;
    }

    private void evictExcess() {
        var oldest = disconnected.values().iterator();
        while (connected.size() + disconnected.size() > peersMax && oldest.hasNext()) {
            oldest.next();
            oldest.remove();
        }
    }
}
