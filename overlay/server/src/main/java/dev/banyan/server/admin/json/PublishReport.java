package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A progress report in the response stream to a client that publishes messages. Exactly one field is set.
 *
 * @param receipts the next acknowledgements, in order
 * @param published the total number of messages; ends the stream
 * @param error why publishing failed; ends the stream
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishReport(
        @Nullable List<OfMessage> receipts,
        @Nullable Long published,
        @Nullable String error) {
    /**
     * The acknowledgement of one message.
     *
     * @param number the message's sequence number, starting at 1
     * @param ack SENT, ALL or STORED
     * @param members the number of subscribing members that received the message; with STORED, the number of stored
     *     copies
     * @param departed members that may lack it, because they left, were evicted or were demoted
     * @param rootChanged whether the tree's root may have changed, so that {@code departed} may be incomplete
     * @param copies with STORED, the minimum number of nodes that have stored the message
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record OfMessage(
            long number,
            String ack,
            int members,
            List<Departed> departed,
            boolean rootChanged,
            @Nullable Integer copies) {
        public OfMessage {
            departed = List.copyOf(departed);
        }

        static OfMessage of(Receipt receipt, int requiredCopies) {
            // A SENT receipt has members only on a durable topic, where they are the nodes that have stored the
            // message. It is then reported as STORED with one copy, even if no copies were required.
            int copies =
                    requiredCopies == 0 && receipt.ack() == Ack.SENT ? Math.min(1, receipt.members()) : requiredCopies;
            return new OfMessage(
                    receipt.number(),
                    copies > 0 ? "STORED" : receipt.ack().name(),
                    receipt.members(),
                    receipt.departed().stream()
                            .map(gone ->
                                    new Departed(gone.member(), gone.cause().name()))
                            .toList(),
                    receipt.rootChanged(),
                    copies > 0 ? copies : null);
        }
    }

    /**
     * A member for which acknowledgements no longer wait, and which may therefore lack the message.
     *
     * @param cause LEFT, STRUCK (evicted) or DEMOTED (too slow)
     */
    public record Departed(String member, String cause) {}

    public static PublishReport receipts(List<Receipt> receipts, int requiredCopies) {
        return new PublishReport(
                receipts.stream()
                        .map(receipt -> OfMessage.of(receipt, requiredCopies))
                        .toList(),
                null,
                null);
    }

    /** Returns the final report. */
    public static PublishReport published(long messages) {
        return new PublishReport(null, messages, null);
    }

    public static PublishReport error(String message) {
        return new PublishReport(null, null, message);
    }
}
