package dev.banyan.overlay;

import java.util.Objects;

/**
 * Limits how many times a durable subscriber receives the same message; see {@link ListenOptions#withDeliveryLimit}.
 * After the last attempt, the message is republished to a dead-letter topic with its body and headers. The headers
 * defined by this class are added if they fit.
 *
 * @param attempts the maximum number of deliveries; 2 to 1,000, so that one broken connection never exhausts the limit
 * @param deadLetterTopic the topic that receives the message after the last attempt; some node must store this topic
 */
public record DeliveryLimit(int attempts, String deadLetterTopic) {
    /** The header with the original topic. */
    public static final String TOPIC = "dead-letter-topic";
    /** The header with the original publisher. */
    public static final String PUBLISHER = "dead-letter-publisher";
    /** The header with the original sequence number. */
    public static final String NUMBER = "dead-letter-number";
    /** The header with the number of failed deliveries. */
    public static final String ATTEMPTS = "dead-letter-attempts";
    /** The header with the name of the durable subscription. */
    public static final String NAME = "dead-letter-name";

    private static final int ATTEMPTS_MAX = 1000;

    /** @throws IllegalArgumentException if {@code attempts} is out of range, or the topic is blank or a pattern */
    public DeliveryLimit {
        Objects.requireNonNull(deadLetterTopic, "deadLetterTopic");
        if (attempts < 2 || attempts > ATTEMPTS_MAX) {
            throw new IllegalArgumentException("a delivery limit must be 2 to " + ATTEMPTS_MAX + ", was " + attempts);
        }
        if (deadLetterTopic.contains("*") || deadLetterTopic.contains(">") || deadLetterTopic.isBlank()) {
            throw new IllegalArgumentException(
                    "a dead-letter topic must be one topic, such as dead.orders, was '" + deadLetterTopic + "'");
        }
    }
}
