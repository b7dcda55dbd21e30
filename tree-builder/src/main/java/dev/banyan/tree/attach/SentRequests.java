package dev.banyan.tree.attach;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.PlaceReason;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The attach requests that a {@link ParentSearch} has sent. They are kept after their timeout, so that late responses can be used. */
final class SentRequests {
    private static final int REMEMBERED_MAX = 16;

    /**
     * An attach request that has been sent.
     *
     * @param knownRttNanos the round-trip time known when the request was sent; 0 if unmeasured
     * @param reason why the node was chosen
     */
    record Request(NodeId node, long sentNanos, long knownRttNanos, PlaceReason reason) {
        /** Returns the known round-trip time. The response time is only a fallback, as a handover can inflate it. */
        long rttNanos(long answeredNanos) {
            return knownRttNanos != 0 ? knownRttNanos : Math.max(1, answeredNanos - sentNanos);
        }
    }

    private final TreeMap<Long, Request> requestsByNumber = new TreeMap<>();
    private long lastNumber;

    /** Records a request and returns its sequence number. Evicts the oldest request if there are too many. */
    long add(NodeId node, long nowNanos, long knownRttNanos, PlaceReason reason) {
        requestsByNumber.put(++lastNumber, new Request(node, nowNanos, knownRttNanos, reason));
        if (requestsByNumber.size() > REMEMBERED_MAX) {
            requestsByNumber.pollFirstEntry();
        }
        return lastNumber;
    }

    /** Returns the request that a response refers to; null if it went to another node or has been forgotten. */
    @Nullable
    Request find(NodeId from, long number) {
        Request request = requestsByNumber.get(number);
        return request != null && request.node().equals(from) ? request : null;
    }

    boolean isLast(long number) {
        return number == lastNumber;
    }

    void forgetAll() {
        requestsByNumber.clear();
    }
}
