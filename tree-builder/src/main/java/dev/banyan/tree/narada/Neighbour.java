package dev.banyan.tree.narada;

/** The state of one link in the {@link Narada} mesh, and of the member at its other end. */
final class Neighbour {
    /** A link's cost is updated only if its delay changes by more than a tenth. This keeps routes stable. */
    private static final int CHANGE_DIVISOR = 10;

    final KnownMember member;
    final long createdNanos;
    /** The start of the neighbour's silence: its last refresh or probe reply, the link's creation, or a local stall. */
    long heardNanos;

    /**
     * The sequence number of the last refresh received (0 if none); {@link #sequenceHeardNanos} is its arrival time.
     */
    long sequenceHeard;

    long sequenceHeardNanos;
    boolean leaving;

    /** The digest of the neighbour's member list, as of its last refresh. */
    int reportedDigest;
    /** The neighbour's last advertised routes; empty until its first refresh. */
    PathVector advertised = PathVector.EMPTY;

    private final NaradaSettings settings;
    private int linkMicros;
    private int linkCost;

    Neighbour(KnownMember member, long nowNanos, NaradaSettings settings) {
        this.member = member;
        this.settings = settings;
        this.createdNanos = nowNanos;
        this.heardNanos = nowNanos;
    }

    /** Returns the link's one-way delay, or 0 if unmeasured. Ignores small changes; see {@link #CHANGE_DIVISOR}. */
    int linkMicros() {
        int measured = member.directMicros();
        if (linkMicros == 0 || Math.abs(measured - linkMicros) > linkMicros / CHANGE_DIVISOR) {
            linkMicros = measured;
            linkCost = settings.linkCost(measured);
        }
        return linkMicros;
    }

    /** Returns the cost of the link, or 0 if it has not been measured yet. */
    int linkCost() {
        return linkMicros() == 0 ? 0 : linkCost;
    }
}
