package dev.banyan.tree.sim;

import java.util.Arrays;
import java.util.List;

/**
 * Traffic counters for each node over a whole run, including restarts; zero for a node that never started. A link
 * message counts as sent when it leaves the send buffer. The link counters include {@link SteadyTraffic}.
 */
public final class SimMetrics {
    private final SimCategories categories;
    final SteadyTraffic steady;

    /** Sent messages that bypass the simulated links; see {@link Simulation#carryFrom}. {@link #carriedTo} counts the received ones. */
    final SteadyTraffic carriedFrom;

    final SteadyTraffic carriedTo;
    /** Offsets into a node's row of {@link #counters}. A node's counters are adjacent, because most events update several of them. */
    private static final int DATAGRAMS_SENT = 0;

    private static final int DATAGRAM_BYTES_SENT = 1;
    private static final int DATAGRAM_BYTES_RECEIVED = 2;
    private static final int BUFFERED_BYTES_MAX = 3;
    private static final int UNCATEGORISED_COUNTERS = 4;
    /** Offsets into the counters of one category. The categories follow the counters above in a node's row. */
    private static final int DATAGRAM_BYTES_OF = 0;

    private static final int LINK_MESSAGES_SENT_OF = 1;
    private static final int LINK_BYTES_SENT_OF = 2;
    private static final int LINK_BYTES_RECEIVED_OF = 3;
    private static final int COUNTERS_OF_CATEGORY = 4;

    private final int rowLength;
    private int nodeCapacity = 64;
    private long[] counters;
    private long datagramsLost;
    private long datagramsUndeliverable;
    private long linkRetransmissions;

    SimMetrics(SimCategories categories, Timeline timeline) {
        this.categories = categories;
        this.steady = new SteadyTraffic(timeline, nodeCapacity);
        this.carriedFrom = new SteadyTraffic(timeline, nodeCapacity);
        this.carriedTo = new SteadyTraffic(timeline, nodeCapacity);
        this.rowLength = UNCATEGORISED_COUNTERS
                + COUNTERS_OF_CATEGORY * categories.names().size();
        this.counters = new long[nodeCapacity * rowLength];
    }

    /** The names of the categories, in the order of their indices. */
    public List<String> categories() {
        return categories.names();
    }

    /** Datagrams the node sent, lost ones included. */
    public long datagramsSent(int node) {
        return at(node, DATAGRAMS_SENT);
    }

    /** Bytes of the datagrams the node sent, lost ones included. */
    public long datagramBytesSent(int node) {
        return at(node, DATAGRAM_BYTES_SENT);
    }

    /** Bytes of the datagrams of one category the node sent, lost ones included. */
    public long datagramBytesSent(int node, int category) {
        return at(node, counter(category, DATAGRAM_BYTES_OF));
    }

    /** Bytes of the datagrams the node received. */
    public long datagramBytesReceived(int node) {
        return at(node, DATAGRAM_BYTES_RECEIVED);
    }

    /** Link messages of one category the node sent. */
    public long linkMessagesSent(int node, int category) {
        return at(node, counter(category, LINK_MESSAGES_SENT_OF))
                + steady.messages(node, category)
                + carriedFrom.messages(node, category);
    }

    /** Bytes of the link messages of one category the node sent. */
    public long linkBytesSent(int node, int category) {
        return at(node, counter(category, LINK_BYTES_SENT_OF))
                + steady.bytes(node, category)
                + carriedFrom.bytes(node, category);
    }

    /** Bytes of the link messages of one category that were delivered to the node's process. */
    public long linkBytesReceived(int node, int category) {
        return at(node, counter(category, LINK_BYTES_RECEIVED_OF))
                + steady.bytes(node, category)
                + carriedTo.bytes(node, category);
    }

    /** The peak total size of the node's send buffers, in bytes. */
    public long bufferedBytesMax(int node) {
        return at(node, BUFFERED_BYTES_MAX);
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

    void ensureNode(int node) {
        if (node < nodeCapacity) {
            return;
        }
        nodeCapacity = Math.max(node + 1, nodeCapacity * 2);
        counters = Arrays.copyOf(counters, nodeCapacity * rowLength);
        steady.ensureNodes(nodeCapacity);
        carriedFrom.ensureNodes(nodeCapacity);
        carriedTo.ensureNodes(nodeCapacity);
    }

    void datagramSent(int node, Object message, int bytes) {
        int row = node * rowLength;
        counters[row + DATAGRAMS_SENT]++;
        counters[row + DATAGRAM_BYTES_SENT] += bytes;
        counters[row + counter(category(message), DATAGRAM_BYTES_OF)] += bytes;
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
        int category = category(message);
        counters[row + counter(category, LINK_MESSAGES_SENT_OF)]++;
        counters[row + counter(category, LINK_BYTES_SENT_OF)] += bytes;
    }

    void linkReceived(int node, Object message, int bytes) {
        counters[node * rowLength + counter(category(message), LINK_BYTES_RECEIVED_OF)] += bytes;
    }

    void linkRetransmitted() {
        linkRetransmissions++;
    }

    void buffered(int node, long bytes) {
        int at = node * rowLength + BUFFERED_BYTES_MAX;
        counters[at] = Math.max(counters[at], bytes);
    }

    int category(Object message) {
        return categories.indexOf().applyAsInt(message);
    }

    /** Stops counting all steady traffic from and to a node whose process has ended. */
    void endSteady(int node) {
        steady.end(node);
        carriedFrom.end(node);
        carriedTo.end(node);
    }

    private int counter(int category, int offsetInCategory) {
        int count = categories.names().size();
        if (category < 0 || category >= count) {
            throw new IllegalArgumentException("category must be between 0 and " + (count - 1) + ", was " + category);
        }
        return UNCATEGORISED_COUNTERS + category * COUNTERS_OF_CATEGORY + offsetInCategory;
    }

    private long at(int node, int counter) {
        return node < nodeCapacity ? counters[node * rowLength + counter] : 0;
    }
}
