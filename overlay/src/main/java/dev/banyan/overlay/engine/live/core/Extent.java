package dev.banyan.overlay.engine.live.core;

/**
 * The progress of a subtree's members in receiving a stream (the output of one publisher on one topic), as a node
 * reports it to its parent.
 *
 * @param stream the number that identifies the stream on the link to the parent, chosen by the reporting node
 * @param least the offset up to which all members that want the stream have received it, except for those counted in
 *     {@code demoted}; {@link #NOBODY} if there is no such member. It is 0 while the subtree's progress is uncertain,
 *     for example because a child has not reported yet
 * @param most the last message that any member has
 * @param published whether the publisher's node is in the subtree and still stores the stream
 * @param demoted the number of members that want the stream but are excluded from {@code least}, typically for being
 *     too slow; at most {@link SubscriberCount#MEMBERS_MAX}
 */
public record Extent(int stream, long least, StreamPosition most, boolean published, int demoted) {
    /**
     * The value of {@code least} if there is no member to wait for. It is larger than any offset, so it does not affect
     * the minimum over several subtrees.
     */
    public static final long NOBODY = Long.MAX_VALUE;
}
