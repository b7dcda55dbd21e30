package dev.banyan.overlay.engine.live.core;

/**
 * The progress of a subtree's members in a stream, as a node reports it to its parent.
 *
 * @param stream the reporting node's alias for the stream
 * @param least the lowest offset reached by any member that wants the stream and is not demoted; {@link #NOBODY} if
 *     there is no such member; 0 while the progress is uncertain, for example because a child has not reported yet
 * @param most the highest position that any member has reached
 * @param published whether the publisher's node is in the subtree and still stores the stream
 * @param demoted the number of demoted members that want the stream; at most {@link SubscriberCount#MEMBERS_MAX}
 */
public record Extent(int stream, long least, StreamPosition most, boolean published, int demoted) {
    /** The lowest offset if there is no member to wait for. Being the largest long, it never lowers a minimum. */
    public static final long NOBODY = Long.MAX_VALUE;
}
