package dev.banyan.overlay;

/** What the acknowledgement of a message must confirm, in addition to {@link PublisherOptions#ack}. Immutable. */
public final class AckRequirement {
    private static final AckRequirement NONE = new AckRequirement(0, 0);

    private final int minMembers;
    private final int storedCopies;

    private AckRequirement(int minMembers, int storedCopies) {
        if (minMembers < 0 || storedCopies < 0) {
            throw new IllegalArgumentException(
                    "the number of members or copies must not be negative, was " + Math.min(minMembers, storedCopies));
        }
        this.minMembers = minMembers;
        this.storedCopies = storedCopies;
    }

    /** Returns the requirement that adds nothing. */
    public static AckRequirement none() {
        return NONE;
    }

    /** Returns the requirement that at least this many subscribing members have received the message. Above 0, it implies {@link Ack#ALL}. */
    public static AckRequirement members(int count) {
        return new AckRequirement(count, 0);
    }

    /** Returns the requirement that this many nodes have synced the message to disk; see {@code banyan.topic.durable}. */
    public static AckRequirement stored(int copies) {
        return new AckRequirement(0, copies);
    }

    /** Returns the number of subscribing members that must have received the message. */
    public int minMembers() {
        return minMembers;
    }

    /** Returns the number of nodes that must have stored the message. */
    public int storedCopies() {
        return storedCopies;
    }
}
