package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.banyan.overlay.Savings;
import org.jspecify.annotations.Nullable;

/**
 * The state of a transfer on one node.
 *
 * @param id the transfer's ID, as {@code source/incarnation/number}; an incarnation is one run of a node
 * @param fileName the name under which recipients store the content
 * @param fileBytes the content's size; while {@code growing}, the size known so far
 * @param verifiedBytes bytes that this node has verified, including resumed ones
 * @param resumedBytes bytes reused from an earlier incarnation or an earlier transfer
 * @param state SENDING, RECEIVING, COMPLETE, FAILED or ENDED
 * @param bytesReceived payload bytes received since the node started, including duplicates
 * @param duplicateBytes payload bytes received more than once
 * @param rejectedChunks chunks that failed verification and were requested again
 * @param bytesSent payload bytes that this node sent
 * @param limitBitsPerSecond each node's send limit for this transfer; 0 for none
 * @param links open bulk links
 * @param longestStallMillis longest time between two verified chunks
 * @param detail why the transfer failed or was cancelled; otherwise empty
 * @param outcome COMPLETE, PARTIAL, NOBODY, CANCELLED or FAILED; null while undecided
 * @param receivers totals over all recipients; null unless this node is the source
 * @param growing whether the content is a stream whose length this node does not know yet
 * @param rollback whether the transfer is a rollback, which carries no content
 * @param hook the state of this node's post-receive hook; null if none runs. The hook affects neither {@code state} nor
 *     {@code outcome}
 * @param savings the bytes that this node did not have to receive; on the source, the sum over all recipients that have the file
 * @param supplies the content that members have requested, such as {@code version of shop} or {@code image app}; null for a send or a download
 */
public record TransferReport(
        String id,
        String source,
        String fileName,
        long fileBytes,
        long verifiedBytes,
        long resumedBytes,
        String state,
        long bytesReceived,
        long duplicateBytes,
        long rejectedChunks,
        long bytesSent,
        long limitBitsPerSecond,
        int links,
        double longestStallMillis,
        String detail,
        @Nullable String outcome,
        @Nullable Receivers receivers,
        boolean directory,
        boolean growing,
        boolean rollback,
        @Nullable HookLine hook,
        Savings savings,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String supplies) {
    /** The progress, rounded down: on the source, the average of all recipients, including failed ones. Null if it is undefined. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public @Nullable Long percent() {
        if (growing || (receivers != null && receivers.members() == 0)) {
            return null;
        }
        if (receivers == null) {
            return verifiedBytes >= fileBytes ? 100 : verifiedBytes * 100 / fileBytes;
        }
        return receivers.verified() == receivers.members() || fileBytes == 0
                ? receivers.verified() * 100L / receivers.members()
                : Math.min(receivers.verifiedBytes() / receivers.members(), fileBytes - 1) * 100 / fileBytes;
    }

    /**
     * Totals over all recipients, including those that joined late.
     *
     * @param verified recipients that have the complete file
     * @param failed recipients that failed, left or crashed
     * @param verifiedBytes summed over all live recipients
     * @param hooksRunning verified recipients whose hook is still running
     * @param hooksFailed verified recipients whose hook failed
     */
    public record Receivers(
            int members, int verified, int failed, long verifiedBytes, int hooksRunning, int hooksFailed) {}
}
