package dev.banyan.server.admin.json;

import dev.banyan.overlay.PurgeResult;
import java.util.List;
import java.util.Map;

/**
 * The progress of deleting the stored messages of a durable topic; the JSON form of {@link PurgeResult}.
 *
 * @param requestedAt when the purge was requested, in ISO 8601
 * @param matched false if no storing node knows a matching topic
 * @param complete whether {@code pending} is empty
 * @param purged the storing nodes that have deleted the messages
 * @param pending the other storing nodes, each with the reason for its delay
 */
public record PurgeReport(
        String topic,
        String author,
        String requestedAt,
        boolean matched,
        boolean complete,
        List<String> purged,
        Map<String, String> pending) {
    /** The response to {@code GET /v1/durable/purges}. */
    public record History(List<PurgeReport> purges) {}

    public static PurgeReport of(PurgeResult result) {
        return new PurgeReport(
                result.topic(),
                result.author(),
                result.requestedAt().toString(),
                result.matched(),
                result.pending().isEmpty(),
                result.purged(),
                result.pending());
    }
}
