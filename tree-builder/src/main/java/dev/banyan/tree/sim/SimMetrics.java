package dev.banyan.tree.sim;

import java.util.Arrays;
import java.util.List;

/**
 * Traffic counters for each node over a whole run, including restarts; zero for a node that never started. A link
 * message counts as sent when it leaves the send buffer. Link counters include {@link SteadyTraffic}, computed from
 * rates.
 */
public final class SimMetrics {
    private final SimCategories categories;
    /** The traffic of {@link SimEffect.SendSteadily}. Its bytes count as both sent and received by the sender. */
    final SteadyTraffic steady;

    /** Sent messages that bypass the simulated links; see {@link Simulation#addSendRate}. {@link #bypassReceived} counts the received ones. */
    final SteadyTraffic bypassSent;

    final SteadyTraffic bypassReceived;
    /** Offsets into a node's row of {@link #counters}. A node's counters are adjacent, because most events update several of them. */
    private static final int DATAGRAMS_SENT = 0;

    private static final int DATAGRAM_BYTES_SENT = 1;
    private static final int DATAGRAM_BYTES_RECEIVED = 2;
    private static final int BUFFERED_BYTES_MAX = 3;
    private static final int UNCATEGORISED_COUNTERS = 4;
    /** Offsets into the counters of one category. The categories follow the counters above in a node's row. */
    private static final int CATEGORY_DATAGRAM_BYTES = 0;

    private static final int CATEGORY_LINK_MESSAGES = 1;
    private static final int CATEGORY_LINK_BYTES_OUT = 2;
    private static final int CATEGORY_LINK_BYTES_IN = 3;
    private static final int COUNTERS_PER_CATEGORY = 4;

    private final int rowLength;
    private int nodeCapacity = 64;
    private long[] counters;
    private long datagramsLost;
    private long datagramsUndeliverable;
    private long linkRetransmissions;

    SimMetrics(SimCategories categories, Timeline timeline) {
        this.categories = categories;
        this.steady = new SteadyTraffic(timeline, nodeCapacity);
        this.bypassSent = new SteadyTraffic(timeline, nodeCapacity);
        this.bypassReceived = new SteadyTraffic(timeline, nodeCapacity);
        this.rowLength = UNCATEGORISED_COUNTERS
                + COUNTERS_PER_CATEGORY * categories.names().size();
        this.counters = new long[nodeCapacity * rowLength];
    }

    /** The names of the categories, in the order of their indices. */
    public List<String> categories() {
        return categories.names();
    }

    /** Datagrams the node sent, lost ones included. */
    public long datagramsSent(int node) {
        return counterValue(node, DATAGRAMS_SENT);
    }

    /** Bytes of the datagrams the node sent, lost ones included. */
    public long datagramBytesSent(int node) {
        return counterValue(node, DATAGRAM_BYTES_SENT);
    }

    /** Bytes of the datagrams of one category the node sent, lost ones included. */
    public long datagramBytesSent(int node, int category) {
        return counterValue(node, offsetOf(category, CATEGORY_DATAGRAM_BYTES));
    }

    /** Bytes of the datagrams the node received. */
    public long datagramBytesReceived(int node) {
        return counterValue(node, DATAGRAM_BYTES_RECEIVED);
    }

    /** Link messages of one category the node sent. */
    public long linkMessagesSent(int node, int category) {
        return counterValue(node, offsetOf(category, CATEGORY_LINK_MESSAGES))
                + steady.messages(node, category)
                + bypassSent.messages(node, category);
    }

    /** Bytes of the link messages of one category the node sent. */
    public long linkBytesSent(int node, int category) {
        return counterValue(node, offsetOf(category, CATEGORY_LINK_BYTES_OUT))
                + steady.bytes(node, category)
                + bypassSent.bytes(node, category);
    }

    /** Bytes of the link messages of one category that were delivered to the node's process. */
    public long linkBytesReceived(int node, int category) {
        return counterValue(node, offsetOf(category, CATEGORY_LINK_BYTES_IN))
                + steady.bytes(node, category)
                + bypassReceived.bytes(node, category);
    }

    /** The peak total size of the node's send buffers, in bytes. */
    public long bufferedBytesMax(int node) {
        return counterValue(node, BUFFERED_BYTES_MAX);
    }

    /** Datagrams lost randomly, over all nodes. */
    public long datagramsLost() {
        return datagramsLost;
    }

    /** Datagrams dropped because of a partition or because the recipient was not running, over all nodes. */
    public long datagramsUndeliverable() {
        return datagramsUndeliverable;
    }

    /** Link messages that waited for a retransmission, over all nodes. */
    public long linkRetransmissions() {
        return linkRetransmissions;
    }

    void ensureCapacityFor(int node) {
        if (node < nodeCapacity) {
            return;
        }
        nodeCapacity = Math.max(node + 1, nodeCapacity * 2);
        counters = Arrays.copyOf(counters, nodeCapacity * rowLength);
        steady.resize(nodeCapacity);
        bypassSent.resize(nodeCapacity);
        bypassReceived.resize(nodeCapacity);
    }

    void datagramSent(int node, Object message, int bytes) {
        int row = node * rowLength;
        counters[row + DATAGRAMS_SENT]++;
        counters[row + DATAGRAM_BYTES_SENT] += bytes;
        counters[row + offsetOf(categoryOf(message), CATEGORY_DATAGRAM_BYTES)] += bytes;
    }

    void datagramReceived(int node, int bytes) {
        counters[node * rowLength + DATAGRAM_BYTES_RECEIVED] += bytes;
    }

    void datagramLost() {
        datagramsLost++;
    }

    void datagramUndeliverable() {
        datagramsUndeliverable++;
    }

    void linkSent(int node, Object message, int bytes) {
        int row = node * rowLength;
        int category = categoryOf(message);
        counters[row + offsetOf(category, CATEGORY_LINK_MESSAGES)]++;
        counters[row + offsetOf(category, CATEGORY_LINK_BYTES_OUT)] += bytes;
    }

    void linkReceived(int node, Object message, int bytes) {
        counters[node * rowLength + offsetOf(categoryOf(message), CATEGORY_LINK_BYTES_IN)] += bytes;
    }

    void linkRetransmitted() {
        linkRetransmissions++;
    }

    void updateBufferPeak(int node, long bytes) {
        int index = node * rowLength + BUFFERED_BYTES_MAX;
        counters[index] = Math.max(counters[index], bytes);
    }

    int categoryOf(Object message) {
        return categories.indexOf().applyAsInt(message);
    }

    /** Stops counting all steady traffic from and to a node whose process has ended. */
    void endSteadyTraffic(int node) {
        steady.end(node);
        bypassSent.end(node);
        bypassReceived.end(node);
    }

    private int offsetOf(int category, int offsetInCategory) {
        int count = categories.names().size();
        if (category < 0 || category >= count) {
            throw new IllegalArgumentException("category must be between 0 and " + (count - 1) + ", was " + category);
        }
        return UNCATEGORISED_COUNTERS + category * COUNTERS_PER_CATEGORY + offsetInCategory;
    }

    private long counterValue(int node, int counter) {
        return node < nodeCapacity ? counters[node * rowLength + counter] : 0;
    }
}
