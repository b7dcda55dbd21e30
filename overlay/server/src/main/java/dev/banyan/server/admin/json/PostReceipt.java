package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgement of all messages that one POST request has published to a topic. The messages have consecutive numbers.
 *
 * @param published the number of messages
 * @param number the sequence number of the last message
 * @param ack SENT, ALL or STORED
 * @param members the lowest {@link PublishReport.OfMessage#members} among the messages
 * @param departed members that may lack messages, because they left, were evicted or were demoted
 * @param rootChanged whether the tree's root may have changed, so that {@code departed} may be incomplete
 * @param copies with STORED, the minimum number of nodes that have stored the messages
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PostReceipt(
        String publisher,
        int published,
        long number,
        String ack,
        int members,
        List<PublishReport.Departed> departed,
        boolean rootChanged,
        @Nullable Integer copies) {

    /** Combines one or more receipts, in the order of their messages. */
    public static PostReceipt of(List<Receipt> receipts, int requiredCopies) {
        List<PublishReport.OfMessage> perMessage = receipts.stream()
                .map(receipt -> PublishReport.OfMessage.of(receipt, requiredCopies))
                .toList();
        PublishReport.OfMessage last = perMessage.getLast();
        int members = receipts.stream().mapToInt(Receipt::members).min().orElseThrow();
        List<PublishReport.Departed> departed = perMessage.stream()
                .flatMap(one -> one.departed().stream())
                .distinct()
                .toList();
        return new PostReceipt(
                receipts.getFirst().publisher().toString(),
                perMessage.size(),
                last.number(),
                last.ack(),
                members,
                departed,
                receipts.stream().anyMatch(Receipt::rootChanged),
                last.copies());
    }
}
