package dev.banyan.overlay.engine.live.core;

/**
 * The progress of a subtree's members in a stream, as a node reports it to its parent.
 *
 * @param alias the reporting node's alias for the stream
 * @param lowestOffset the lowest offset reached by any member that wants the stream and is not demoted; {@link #NOBODY} if
 *     there is no such member; 0 while the progress is uncertain, for example because a child has not reported yet
 * @param highestPosition the highest position that any member has reached
 * @param containsPublisher whether the publisher's node is in the subtree and still stores the stream
 * @param demotedMembers the number of demoted members that want the stream; at most {@link SubscriberCount#MEMBERS_MAX}
 */
public record Extent(
        int alias, long lowestOffset, StreamPosition highestPosition, boolean containsPublisher, int demotedMembers) {
    /** The lowest offset if there is no member to wait for. Being the largest long, it never lowers a minimum. */
    public static final long NOBODY = Long.MAX_VALUE;
}
