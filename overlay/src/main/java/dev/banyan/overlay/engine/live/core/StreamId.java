package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;

/**
 * Identifies a stream. A restarted node has a new {@link NodeId}, and therefore new streams.
 *
 * @param topic 1 to {@value #TOPIC_CHARS_MAX} characters, not blank, without control characters or unpaired surrogates
 * @param publisher the publisher's node
 * @param number distinguishes the publishers that the node has opened since it started; positive
 */
public record StreamId(String topic, NodeId publisher, int number) implements Comparable<StreamId> {
    /** Longest name of a topic, in characters. */
    public static final int TOPIC_CHARS_MAX = 200;

    public StreamId {
        requireValidTopic(topic);
        if (number < 1) {
            throw new IllegalArgumentException("the publisher number must be positive, was " + number);
        }
    }

    /**
     * Validates a topic name and returns it.
     *
     * @throws IllegalArgumentException if the name is invalid; the message says why
     */
    public static String requireValidTopic(String topic) {
        if (topic.isBlank() || topic.length() > TOPIC_CHARS_MAX) {
            throw new IllegalArgumentException("a topic name must have 1 to " + TOPIC_CHARS_MAX
                    + " characters and must not be blank; had " + topic.length() + " characters");
        }
        for (int i = 0; i < topic.length(); i++) {
            if (Character.isISOControl(topic.charAt(i)) || isLoneSurrogate(topic, i)) {
                throw new IllegalArgumentException(
                        "a topic name must not contain control characters or unpaired surrogates; found code "
                                + (int) topic.charAt(i) + " at index " + i);
            }
        }
        return topic;
    }

    /** Whether the character is an unpaired surrogate, which would not survive a round trip through UTF-8. */
    private static boolean isLoneSurrogate(String topic, int index) {
        char c = topic.charAt(index);
        if (Character.isHighSurrogate(c)) {
            return index + 1 == topic.length() || !Character.isLowSurrogate(topic.charAt(index + 1));
        }
        return Character.isLowSurrogate(c) && (index == 0 || !Character.isHighSurrogate(topic.charAt(index - 1)));
    }

    @Override
    public int compareTo(StreamId other) {
        if (this == other) {
            return 0;
        }
        int byTopic = topic.compareTo(other.topic);
        if (byTopic != 0) {
            return byTopic;
        }
        int byNode = publisher.compareTo(other.publisher);
        return byNode != 0 ? byNode : Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return topic + "/" + publisher + "/" + number;
    }
}
