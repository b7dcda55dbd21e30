package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveUsage;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Opens publishers and subscriptions on one group's topics at one node. All methods may be called from any thread.
 * Listeners are called sequentially on the group's event loop, and must not block. If that loop has already stopped,
 * the listener of a new publisher or subscription is told of the failure on the calling thread.
 */
public interface LiveStreams {
    /**
     * Opens a publisher, with a new stream, on a topic. If the stream cannot be opened, {@link
     * PublisherListener#failed} is called.
     *
     * @throws IllegalArgumentException if the topic name is invalid
     */
    OutgoingStream publish(String topic, PublisherListener listener);

    /**
     * Subscribes to all current and future streams of a topic. Nothing is delivered until the caller grants
     * flow-control credit with {@link IncomingStreams#grant}.
     *
     * @param topic the topic's name; or, to subscribe to all topics that match a wildcard pattern, the pattern as encoded by
     *     {@link dev.banyan.overlay.engine.live.core.TopicFilter#key}
     * @param start the start position in existing streams
     * @param policy what happens when the subscription is so slow that publishers would have to wait for it
     * @throws IllegalArgumentException if the topic name is invalid
     */
    IncomingStreams subscribe(String topic, StartAt start, SlowPolicy policy, SubscriberListener listener);

    /** Returns the name of a member that runs Banyan 0.3.0, which expects no message beyond a quarter of the window. */
    default Optional<String> olderMember() {
        return Optional.empty();
    }

    /** Returns the resource usage of this node's streams; fails if the node has stopped. */
    CompletionStage<LiveUsage> resourceUsage();

    /** Returns the topics that this node knows, sorted by name; fails if the node has stopped. */
    CompletionStage<List<TopicStatistics>> topics();
}
