package dev.banyan.overlay;

import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Options for a {@link Publisher}. Immutable.
 *
 * @param ack when a message is acknowledged
 * @param timeout the timeout for an acknowledgement, above zero and at most 365 days; empty for
 *     {@code banyan.topic.receipt-timeout}, 30 s by default
 * @param receivers the names and labels of the members whose subscriptions deliver the messages; empty for all members
 */
public record PublisherOptions(Ack ack, Optional<Duration> timeout, List<String> receivers) {
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);
    private static final PublisherOptions DEFAULTS = new PublisherOptions(Ack.SENT, Optional.empty());

    public PublisherOptions {
        timeout.ifPresent(atMost -> {
            if (!atMost.isPositive() || atMost.compareTo(TIMEOUT_MAX) > 0) {
                throw new IllegalArgumentException("the acknowledgement timeout must be above zero and at most "
                        + Durations.format(TIMEOUT_MAX) + ", was " + Durations.format(atMost));
            }
        });
        receivers = List.copyOf(receivers);
    }

    /** Creates options that address all subscribing members. */
    public PublisherOptions(Ack ack, Optional<Duration> timeout) {
        this(ack, timeout, List.of());
    }

    /** Returns options that address all subscribing members, with {@link Ack#SENT} and the default timeout. */
    public static PublisherOptions defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with this acknowledgement mode. */
    public PublisherOptions withAck(Ack when) {
        return new PublisherOptions(when, timeout, receivers);
    }

    /**
     * Returns a copy with this timeout for acknowledgements.
     *
     * @throws IllegalArgumentException if the timeout is zero, negative or longer than 365 days
     */
    public PublisherOptions withTimeout(Duration atMost) {
        return new PublisherOptions(ack, Optional.of(atMost), receivers);
    }

    /**
     * Returns a copy whose messages are delivered only on these members. A label such as {@code role=web} selects the
     * members that have it when they read a message. The messages still travel to all subscribing members, but
     * acknowledgements count only the recipients.
     *
     * @param namesAndLabels member names and labels; {@link Topic#publisher(PublisherOptions)} fails if one of them
     *     matches no member
     * @throws IllegalArgumentException if the collection is empty
     */
    public PublisherOptions withReceivers(Collection<String> namesAndLabels) {
        if (namesAndLabels.isEmpty()) {
            throw new IllegalArgumentException(
                    "the list of recipients is empty; to publish to all members, do not call withReceivers");
        }
        return new PublisherOptions(ack, timeout, Selector.replaceNames(receivers, namesAndLabels));
    }

    /**
     * Returns a copy whose messages are delivered only on members that match the selector. Combined with
     * {@link #withReceivers}, a member must match both. The publisher addresses each message to a list of the matching
     * members that is at most one second old.
     *
     * @param selector must match a member when {@link Topic#publisher(PublisherOptions)} is called. If it matches none
     *     later, the messages are not delivered anywhere
     */
    public PublisherOptions withSelector(Selector selector) {
        return new PublisherOptions(ack, timeout, selector.restrict(receivers));
    }
}
