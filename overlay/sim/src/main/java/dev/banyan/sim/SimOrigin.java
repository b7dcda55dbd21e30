package dev.banyan.sim;

import dev.banyan.tree.protocol.NodeId;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated server outside the group, which members fetch content from. All content there has one size. Counts what it sends.
 */
public final class SimOrigin {
    private final LongSupplier nowNanos;
    private long contentBytes = 4 << 20;
    private int chunkBytes = 64 << 10;
    private long bytesPerSecond = 10_000_000;
    private @Nullable NodeId silenced;
    private long sentBytes;
    private int fetchCount;
    /** When a fetch of the content last got something, and who had it. */
    private final TreeMap<String, Served> served = new TreeMap<>();

    private long servedTwiceBytes;

    private record Served(NodeId member, long atNanos) {}

    SimOrigin(LongSupplier nowNanos) {
        this.nowNanos = nowNanos;
    }

    /**
     * What is there from now on.
     *
     * @param bytesPerSecond what each fetch gets
     */
    public void serve(long contentSize, int chunkSize, long bytesPerSecond) {
        this.contentBytes = contentSize;
        this.chunkBytes = chunkSize;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** That member gets nothing from now on, though its connection stays. */
    public void silence(NodeId member) {
        silenced = member;
    }

    /** All that was sent. */
    public long sentBytes() {
        return sentBytes;
    }

    /** How often somebody began to fetch. */
    public int fetchCount() {
        return fetchCount;
    }

    /** What was sent to a member while another one got the same content. */
    public long servedTwiceBytes() {
        return servedTwiceBytes;
    }

    long contentBytes() {
        return contentBytes;
    }

    int chunkBytes() {
        return chunkBytes;
    }

    void begun() {
        fetchCount++;
    }

    /** How long the next bytes of a fetch take. */
    long nanosFor(int bytes) {
        return (long) (bytes * (1e9 / bytesPerSecond));
    }

    /**
     * Sends bytes to a member if bandwidth allows.
     *
     * @return whether the bytes were sent; else to be asked again
     */
    boolean send(String key, NodeId member, int bytes) {
        if (member.equals(silenced)) {
            return false;
        }
        long now = nowNanos.getAsLong();
        Served last = served.get(key);
        if (last != null && !last.member().equals(member) && now - last.atNanos() < 2 * nanosFor(chunkBytes)) {
            servedTwiceBytes += bytes;
        }
        served.put(key, new Served(member, now));
        sentBytes += bytes;
        return true;
    }
}
