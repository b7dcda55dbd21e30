package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A simulated origin, such as a web server or a registry. Every item that it serves has the same size. */
public final class SimOrigin {
    private final LongSupplier nowNanos;
    private long contentBytes = 4 << 20;
    private int chunkBytes = 64 << 10;
    private long bytesPerSecond = 10_000_000;
    private @Nullable NodeId silenced;
    private long sentBytes;
    private int downloadCount;
    /** The member that last received data of each item, and when, by cache key. */
    private final TreeMap<String, Served> served = new TreeMap<>();

    /** The rates, in bytes per second, of the members whose downloads are slower than the others. */
    private final TreeMap<NodeId, Long> slowRates = new TreeMap<>();

    private long duplicateBytes;

    private record Served(NodeId member, long atNanos) {}

    SimOrigin(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    /** Sets the size and the chunk size of all content, and the rate of each download. */
    public void configure(long contentSize, int chunkSize, long bytesPerSecond) {
        this.contentBytes = contentSize;
        this.chunkBytes = chunkSize;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Stops sending data to a member, without closing its connection. A previously silenced member resumes. */
    public void silence(NodeId member) {
        silenced = member;
    }

    /** Sets the download rate of one member. */
    public void slowDown(NodeId member, long bytesPerSecond) {
        slowRates.put(member, bytesPerSecond);
    }

    /** The total bytes sent. */
    public long sentBytes() {
        return sentBytes;
    }

    /** The number of downloads started. */
    public int downloadCount() {
        return downloadCount;
    }

    /**
     * Returns the bytes sent to a member while another member was downloading the same item. The other member counts as
     * downloading if it received the item's previous bytes within the time that two chunks take.
     */
    public long duplicateBytes() {
        return duplicateBytes;
    }

    long contentBytes() {
        return contentBytes;
    }

    int chunkBytes() {
        return chunkBytes;
    }

    void downloadStarted() {
        downloadCount++;
    }

    /** Returns the time that sending this many bytes takes at the member's download rate. */
    long downloadNanos(NodeId member, long bytes) {
        return (long) (bytes * (1e9 / slowRates.getOrDefault(member, bytesPerSecond)));
    }

    /** Simulates a speed test: sends up to {@code bytes} for one second, and returns whether the member received them all. */
    boolean testSpeed(NodeId member, long bytes) {
        long received = Math.min(bytes, slowRates.getOrDefault(member, bytesPerSecond));
        sentBytes += received;
        return received == bytes;
    }

    /** Sends bytes to a member. Returns false if the member is {@linkplain #silence silenced}; the caller should then retry. */
    boolean send(String key, NodeId member, int bytes) {
        if (member.equals(silenced)) {
            return false;
        }
        long now = nowNanos.getAsLong();
        Served last = served.get(key);
        if (last != null
                && !last.member().equals(member)
                && now - last.atNanos() < 2 * downloadNanos(member, chunkBytes)) {
            duplicateBytes += bytes;
        }
        served.put(key, new Served(member, now));
        sentBytes += bytes;
        return true;
    }
}
