package dev.banyan.tree.protocol;

import java.util.Comparator;

/** Base class for a tree builder's record of a peer. The builder may {@linkplain BuilderState#offer offer} the peer as a parent. */
public abstract class BuilderPeer {
    /** Orders peers by round-trip time, then by ID. */
    public static final Comparator<BuilderPeer> NEAREST_FIRST = (a, b) -> {
        int order = Long.compare(a.roundTripNanos(), b.roundTripNanos());
        return order != 0 ? order : a.id.compareTo(b.id);
    };

    public final NodeId id;

    /** The round-trip time in the last offer; 0 if that offer did not include the peer. */
    long offeredRttNanos;

    protected BuilderPeer(NodeId id) {
        this.id = id;
    }

    /** Returns the round-trip time to the peer in nanoseconds; 0 if it is unknown. */
    public abstract long roundTripNanos();

    /** Whether the last offer included this peer. */
    public final boolean isOffered() {
        return offeredRttNanos != 0;
    }
}
