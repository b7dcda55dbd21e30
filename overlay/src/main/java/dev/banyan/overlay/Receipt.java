package dev.banyan.overlay;

import java.util.List;

/**
 * The acknowledgement of a published message.
 *
 * @param number the message's position in the sequence of its publisher's messages
 * @param ack the acknowledgement mode. With {@link AckRequirement#members}, this is always {@link Ack#ALL}, although only the
 *     required number of members must have the message; see {@code members} and {@code departed}
 * @param members the number of subscribing members whose node has received the message; their subscriptions may not have read it yet. A
 *     demoted member ({@link SlowPolicy#DEMOTE}) counts again once it resumes reading. A subtree that is changing its parent may
 *     briefly be counted twice. If recipients are selected, only they count. With {@link Ack#SENT} or {@link AckRequirement#stored},
 *     this is the number of stored copies instead
 * @param departed the members that may lack the message because they left, were evicted or were demoted after it was published, oldest
 *     first. Empty except with {@link AckRequirement#members}
 * @param rootChanged whether the tree's root may have changed since the message was published. Members that were lost
 *     together with a previous root are not listed in {@code departed}. This is also {@code true} if the publisher's
 *     node had not yet heard from the current root about this stream, as is usual for the first messages
 */
public record Receipt(
        String topic,
        PublisherId publisher,
        long number,
        Ack ack,
        int members,
        List<Departed> departed,
        boolean rootChanged) {
    public Receipt {
        departed = List.copyOf(departed);
    }

    /** The reason why acknowledgements no longer wait for a member. */
    public enum Cause {
        /** The member left the group, or its process ended. */
        LEFT,
        /** The member was evicted because it was disconnected from the root for too long. */
        STRUCK,
        /** The member was too slow for this topic, or its {@code banyan.topic.from} does not list the publisher. */
        DEMOTED
    }

    /**
     * A member for which acknowledgements no longer wait.
     *
     * @param member the member's name
     */
    public record Departed(String member, Cause cause) {}
}
