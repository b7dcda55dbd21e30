package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.server.admin.StartPositions;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestValues;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The topic and the parameters of a request to publish. Requests with equal targets share a publisher.
 *
 * @param minMembers the number of subscribing members that must receive each message; 0 for no minimum
 * @param copies the number of nodes that must store each message; 0 unless the request has {@code ack=stored}
 * @param awaitsStore whether a message on a durable topic is acknowledged only once stored, even if {@code copies} is 0
 */
record PublishTarget(String topic, PublisherOptions options, int minMembers, int copies, boolean awaitsStore) {
    static final List<String> PARAMETERS = List.of("ack", "to", RequestValues.WHERE, "minMembers", "copies", "timeout");

    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    static PublishTarget of(String topic, QueryParameters query) {
        String ack = query.choice("ack", "sent", "all", "stored");
        boolean isAckStored = ack.equals("stored");
        int minMembers = query.positiveInt("minMembers").orElse(0);
        int copies = query.positiveInt("copies").orElse(isAckStored ? 1 : 0);
        if (copies > 0 && !isAckStored) {
            throw new BadRequestException("the parameter 'copies' requires ack=stored");
        }
        PublisherOptions options = new PublisherOptions(
                ack.equals("all") ? Ack.ALL : Ack.SENT,
                query.parsed(
                        "timeout",
                        "a duration from 1ms to 1h",
                        text -> StartPositions.duration(text)
                                .filter(time -> !time.isZero() && time.compareTo(TIMEOUT_MAX) <= 0)));
        try {
            options = query.list("to").map(options::withReceivers).orElse(options);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("the parameter 'to' is invalid: " + e.getMessage());
        }
        options = query.selector().map(options::withSelector).orElse(options);
        if (minMembers > 0 && isAckStored) {
            throw new BadRequestException("the parameter 'minMembers' cannot be combined with ack=stored");
        }
        boolean awaitsStore = minMembers > 0 || !query.text("ack").equals(Optional.of("sent"));
        return new PublishTarget(topic, options, minMembers, copies, awaitsStore);
    }

    AckRequirement requirement() {
        if (copies > 0) {
            return AckRequirement.stored(copies);
        }
        return awaitsStore ? AckRequirement.members(minMembers) : AckRequirement.none();
    }

    /** The number of stores that must have a message if the topic is durable. */
    int durableCopies() {
        return Math.max(copies, awaitsStore ? 1 : 0);
    }

    /** Whether members must confirm a message. */
    boolean awaitsMembers() {
        return minMembers > 0 || options.ack() == Ack.ALL;
    }

    /** Whether the client has asked for more than the default acknowledgement. */
    boolean wantsConfirmation() {
        return copies > 0 || awaitsMembers();
    }

    /** The text must not change between releases: request fingerprints saved with idempotency keys depend on it. */
    @Override
    public String toString() {
        return "PublishTarget[topic=" + topic + ", options=" + (minMembers > 0 ? options.withAck(Ack.ALL) : options)
                + ", minMembers=" + minMembers + ", copies=" + copies + "]";
    }
}
