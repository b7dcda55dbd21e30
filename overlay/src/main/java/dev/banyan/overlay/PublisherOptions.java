package dev.banyan.overlay;

import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * How a publisher works. Immutable.
 *
 * @param ack when a message counts as done
 * @param timeout how long a receipt is waited for; empty: 30 s
 * @param receivers names and labels of the members whose subscriptions deliver the messages; empty: all
 */
public record PublisherOptions(Ack ack, Optional<Duration> timeout, List<String> receivers) {
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);
    private static final PublisherOptions DEFAULTS = new PublisherOptions(Ack.SENT, Optional.empty());

    public PublisherOptions {
        timeout.ifPresent(atMost -> {
            if (atMost.isNegative() || atMost.isZero() || atMost.compareTo(TIMEOUT_MAX) > 0) {
                throw new IllegalArgumentException("the timeout of a receipt must be above zero and at most "
                        + Durations.text(TIMEOUT_MAX) + ", was " + Durations.text(atMost));
            }
        });
        receivers = List.copyOf(receivers);
    }

    /** For all members that subscribe. */
    public PublisherOptions(Ack ack, Optional<Duration> timeout) {
        this(ack, timeout, List.of());
    }

    /** Messages are done when they are sent. */
    public static PublisherOptions defaults() {
        return DEFAULTS;
    }

    /** With messages that are done when that is so. */
    public PublisherOptions withAck(Ack when) {
        return new PublisherOptions(when, timeout, receivers);
    }

    /** With receipts that are waited for so long. */
    public PublisherOptions withTimeout(Duration atMost) {
        return new PublisherOptions(ack, Optional.of(atMost), receivers);
    }

    /**
     * With messages that only these members deliver. A label such as {@code role=web} stands for the members that have it when they read a
     * message. The messages still travel to all members that subscribe, and receipts count all of these.
     *
     * @param namesAndLabels {@link Topic#publisher(PublisherOptions)} fails if one of them stands for no member
     * @throws IllegalArgumentException if there is none
     */
    public PublisherOptions withReceivers(Collection<String> namesAndLabels) {
        if (namesAndLabels.isEmpty()) {
            throw new IllegalArgumentException("no receiver is named; to publish to all members leave them out");
        }
        return new PublisherOptions(ack, timeout, Selector.replaceNames(receivers, namesAndLabels));
    }

    /**
     * With messages that only members that match the selector deliver. With {@link #withReceivers}, a member must meet both. The publisher
     * resolves the selector to names, at most one second before it publishes a message.
     *
     * @param selector {@link Topic#publisher(PublisherOptions)} fails if no member matches it. If none matches later, nobody delivers the messages
     */
    public PublisherOptions withSelector(Selector selector) {
        return new PublisherOptions(ack, timeout, selector.restrict(receivers));
    }
}
