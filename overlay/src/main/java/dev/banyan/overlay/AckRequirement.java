package dev.banyan.overlay;

/**
 * The conditions that the acknowledgement of a message must confirm, in addition to {@link PublisherOptions#ack}.
 * Immutable.
 */
public final class AckRequirement {
    private static final AckRequirement DEFAULTS = new AckRequirement(0, 0, true);
    private static final AckRequirement NONE = new AckRequirement(0, 0, false);

    private final int minMembers;
    private final int storedCopies;
    private final boolean awaitsStore;

    private AckRequirement(int minMembers, int storedCopies, boolean awaitsStore) {
        if (minMembers < 0 || storedCopies < 0) {
            throw new IllegalArgumentException(
                    "the number of members or copies must not be negative, was " + Math.min(minMembers, storedCopies));
        }
        this.minMembers = minMembers;
        this.storedCopies = storedCopies;
        this.awaitsStore = awaitsStore;
    }

    /** Returns the default requirement: on a durable topic, one node has synced the message to disk. */
    public static AckRequirement defaults() {
        return DEFAULTS;
    }

    /** Adds no requirement: even on a durable topic, an acknowledged message can be lost if its source node fails. */
    public static AckRequirement none() {
        return NONE;
    }

    /**
     * Returns {@link #defaults} plus the requirement that at least this many subscribing members have received the message. Other
     * members may lack the message, unless the options have {@link Ack#ALL}. If the message has named recipients, only
     * they count.
     */
    public static AckRequirement members(int count) {
        return new AckRequirement(count, 0, true);
    }

    /** Returns the requirement that this many nodes have synced the message to disk; see {@code banyan.topic.durable}. */
    public static AckRequirement stored(int copies) {
        return new AckRequirement(0, copies, true);
    }

    /** Returns the number of subscribing members that must have received the message. */
    public int minMembers() {
        return minMembers;
    }

    /** Returns whether a message on a durable topic must be stored, even if {@link #storedCopies} is 0. */
    public boolean awaitsStore() {
        return awaitsStore;
    }

    /** Returns the number of nodes that must have stored the message. */
    public int storedCopies() {
        return storedCopies;
    }
}
