package dev.banyan.overlay.live.core;

/**
 * A topic as a node sees it; the root sees all members.
 *
 * @param publishers whose streams it knows and that have not ended
 * @param subscribers members that subscribe: the node and those below it
 * @param messages published so far in the streams that it knows; falls when an ended one is forgotten
 * @param behindBytes published, but not yet known to be at all subscribers
 */
public record TopicUse(String topic, int publishers, int subscribers, long messages, long behindBytes) {
    static TopicUse of(TopicState topic) {
        int publishers = 0;
        long messages = 0;
        long behindBytes = 0;
        for (StreamState stream : topic.streams.values()) {
            StreamPosition last = stream.lastKnown();
            publishers += stream.isEnded() ? 0 : 1;
            messages += last.number();
            behindBytes += Math.max(0, last.offset() - stream.floor);
        }
        return new TopicUse(topic.name, publishers, topic.audience().members(), messages, behindBytes);
    }
}
