package dev.banyan.tree.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The simulator's state for one run of a node's process. A restart creates a new instance. */
final class NodeState {
    /** An event that arrived while the process was frozen, and is delivered on thawing. For the fields, see {@link EventQueue#push}. */
    record Deferred(
            EventKind kind,
            long number,
            @Nullable Object subject,
            @Nullable Object message) {}

    final int index;
    final SimProcess process;
    boolean alive = true;
    boolean frozen;
    final ArrayDeque<Deferred> deferred = new ArrayDeque<>(0);

    final SortedMap<Long, SimLinkEnd> links = new TreeMap<>();
    long nextInboundLinkId = -1; // inbound links have negative IDs, counting down
    long sendBufferedBytes;

    /** The links that the process has written to while handling its current event. */
    final List<SimLinkEnd> endsToFlush = new ArrayList<>(4);

    /** The links that have a message waiting for the node's rate-limited uplink, in round-robin order. */
    final ArrayDeque<SimLinkEnd> uplinkQueue = new ArrayDeque<>(4);

    /** The link whose message the uplink is sending; null if the uplink is idle. */
    @Nullable
    SimLinkEnd linkOnUplink;

    /** The number of wake-ups at the time {@link #lastWakeNanos}, for detecting livelock. */
    int wakesAtInstant;

    long lastWakeNanos = -1;

    NodeState(int index, SimProcess process) {
        this.index = index;
        this.process = process;
    }
}
