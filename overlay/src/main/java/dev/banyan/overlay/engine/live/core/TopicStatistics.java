package dev.banyan.overlay.engine.live.core;

/**
 * The statistics of a publish/subscribe topic at one node. Only the root's statistics cover all members.
 *
 * @param publishers the number of known streams that have not ended
 * @param subscribers the number of subscribing members in the node's subtree, including the node itself
 * @param messages the number of messages published since the topic last came into use
 * @param behindBytes the published bytes above the low watermarks, which some subscriber might still lack
 */
public record TopicStatistics(String topic, int publishers, int subscribers, long messages, long behindBytes) {
    static TopicStatistics of(TopicState topic) {
        int publishers = 0;
        long messages = topic.archivedMessages;
        long behindBytes = 0;
        for (StreamState stream : topic.streams.values()) {
            StreamPosition last = stream.lastKnown();
            publishers += stream.isEnded() ? 0 : 1;
            messages += last.number();
            behindBytes += Math.max(0, last.offset() - stream.floor);
        }
        return new TopicStatistics(
                topic.name, publishers, topic.subscriberCount().members(), messages, behindBytes);
    }
}
