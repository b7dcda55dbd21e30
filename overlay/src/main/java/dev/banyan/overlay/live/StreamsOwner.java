package dev.banyan.overlay.live;

import dev.banyan.overlay.live.core.LiveFeed;
import org.jspecify.annotations.Nullable;

/** The group to which the live streams belong, as their shell needs it. On the group's event loop only. */
public interface StreamsOwner {
    /** The streams; made when first asked for. */
    LiveFeed streams();

    /** Null as long as nobody here or at a neighbour has used a topic. */
    @Nullable
    LiveFeed streamsIfAny();

    /** The streams have been told all there was: they may want to be woken at another time. */
    void settled();

    /** What publishers of this node had to say when the node began to leave is in the logs. */
    void publishersClosed();

    /** A fault of this program. */
    void failed(RuntimeException fault);
}
