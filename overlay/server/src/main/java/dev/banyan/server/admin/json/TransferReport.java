package dev.banyan.server.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * A transfer as it stands at one node.
 *
 * @param id names the transfer: source/incarnation/number
 * @param source the node that sends the file
 * @param fileName under which it arrives
 * @param fileBytes size of the file; what is known of it as long as it is {@code growing}
 * @param verifiedBytes bytes that this node has, verified; what it had before a restart included
 * @param resumedBytes of those, the bytes that an earlier life of the node or an earlier transfer of the file left
 * @param state SENDING, RECEIVING, COMPLETE, FAILED or ENDED
 * @param bytesReceived payload bytes that came over links since the node started, duplicates included
 * @param duplicateBytes payload bytes that came though this node had them
 * @param rejectedChunks chunks that came with a wrong digest and were fetched again
 * @param bytesSent payload bytes that this node wrote to links
 * @param limitBitsPerSecond what each node may send of it; 0 for no limit
 * @param links bulk links open
 * @param longestStallMillis longest time between two verified chunks, the wait for the first one not counted
 * @param detail why it failed or ended early; empty if it did not
 * @param outcome how it ended: COMPLETE (all have the file; at a receiver: this node has it), PARTIAL (some receivers do not have it), NOBODY (there
 *     were none), CANCELLED (it was ended before) or FAILED; null while that is open
 * @param receivers how far the receivers are, all together; null unless this node sends the file
 * @param directory whether it is a directory
 * @param growing whether the file is a stream whose end is not known at that node
 * @param rollback whether it switches a directory to a version that the members have, and carries no content
 * @param hook this node's own hook; null if none runs. {@code state} and {@code outcome} describe the delivery only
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
        @Nullable HookLine hook) {
    /**
     * The receivers of a file, all together; those that came late are among them.
     *
     * @param members how many there are
     * @param verified those that have the whole file
     * @param failed those that failed, left or died
     * @param verifiedBytes bytes verified, over all receivers that are alive
     * @param hooksRunning those of the verified whose hook has not ended
     * @param hooksFailed those of the verified whose hook has failed
     */
    public record Receivers(
            int members, int verified, int failed, long verifiedBytes, int hooksRunning, int hooksFailed) {}
}
