package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Receipt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message to a publishing client. Exactly one field is set.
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
     * @param number starts at 1
     * @param ack ALL
     * @param members subscribing members that received it
     * @param departed members that were dropped meanwhile
     * @param rootChanged whether the root changed, so that {@code departed} may be incomplete
     */
    public record OfMessage(long number, String ack, int members, List<Departed> departed, boolean rootChanged) {
        public OfMessage {
            departed = List.copyOf(departed);
        }

        static OfMessage of(Receipt receipt) {
            return new OfMessage(
                    receipt.number(),
                    receipt.ack().name(),
                    receipt.members(),
                    receipt.departed().stream()
                            .map(gone ->
                                    new Departed(gone.member(), gone.cause().name()))
                            .toList(),
                    receipt.rootChanged());
        }
    }

    /**
     * A member that was dropped before it acknowledged.
     *
     * @param cause LEFT, STRUCK (evicted) or DEMOTED
     */
    public record Departed(String member, String cause) {}

    public static PublishReport receipts(List<Receipt> receipts) {
        return new PublishReport(receipts.stream().map(OfMessage::of).toList(), null, null);
    }

    public static PublishReport published(long messages) {
        return new PublishReport(null, messages, null);
    }

    public static PublishReport error(String message) {
        return new PublishReport(null, null, message);
    }
}
