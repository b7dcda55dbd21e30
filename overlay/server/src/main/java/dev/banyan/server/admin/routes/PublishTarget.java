package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.server.admin.StartPositions;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestValues;
import java.time.Duration;
import java.util.List;

/** The topic and the parameters of a request to publish. Equal targets share a publisher. */
record PublishTarget(String topic, PublisherOptions options, int minMembers, int copies) {
    static final List<String> PARAMETERS = List.of("ack", "to", RequestValues.WHERE, "minMembers", "copies", "timeout");

    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    static PublishTarget of(String topic, QueryParameters query) {
        String ack = query.choice("ack", "sent", "all", "stored");
        boolean stored = ack.equals("stored");
        int minMembers = query.positive("minMembers").orElse(0);
        int copies = query.positive("copies").orElse(stored ? 1 : 0);
        if (copies > 0 && !stored) {
            throw new BadRequestException("the parameter 'copies' requires ack=stored");
        }
        PublisherOptions options = new PublisherOptions(
                ack.equals("all") || minMembers > 0 ? Ack.ALL : Ack.SENT,
                query.parsed(
                        "timeout",
                        "a duration from 1ms to 1h",
                        text -> StartPositions.duration(text)
                                .filter(time -> !time.isZero() && time.compareTo(TIMEOUT_MAX) <= 0)));
        try {
            options = query.text("to")
                    .map(names -> List.of(names.split(",", -1)))
                    .map(options::withReceivers)
                    .orElse(options);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("the parameter 'to' is invalid: " + e.getMessage());
        }
        options = RequestValues.selector(query.values())
                .map(options::withSelector)
                .orElse(options);
        // A receipt also counts the subscribers that are not among the recipients.
        if (minMembers > 0 && (stored || !options.receivers().isEmpty())) {
            throw new BadRequestException(
                    "the parameter 'minMembers' cannot be combined with ack=stored, 'to' or 'where'");
        }
        return new PublishTarget(topic, options, minMembers, copies);
    }

    AckRequirement requirement() {
        return copies > 0 ? AckRequirement.stored(copies) : AckRequirement.members(minMembers);
    }

    /** Whether a receipt says more than that the message was sent. */
    boolean isConfirmed() {
        return copies > 0 || options.ack() == Ack.ALL;
    }
}
