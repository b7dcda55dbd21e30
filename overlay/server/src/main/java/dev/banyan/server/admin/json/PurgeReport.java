package dev.banyan.server.admin.json;

import dev.banyan.overlay.PurgeResult;
import java.util.List;
import java.util.Map;

/**
 * A {@link PurgeResult} in the admin API.
 *
 * @param requestedAt in ISO 8601
 * @param complete whether no store is pending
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
