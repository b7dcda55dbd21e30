package dev.banyan.overlay;

import java.time.Duration;
import java.util.Optional;

/**
 * The status of a transfer on this node. Payload is counted before compression; see {@link Group#savings}.
 *
 * @param id the transfer's ID
 * @param source the name of the node that sends the file
 * @param fileName the name under which the file is stored
 * @param fileBytes the size of the file, in bytes; while {@code growing}, the size known so far
 * @param verifiedBytes the number of verified bytes on this node, including those from before a restart
 * @param resumedBytes the part of {@code verifiedBytes} that was reused from an earlier incarnation of the node or an
 *     earlier transfer of the file
 * @param state this node's state in the transfer
 * @param bytesReceived the number of payload bytes received since the node started, including duplicates
 * @param duplicateBytes the number of payload bytes received that this node already had
 * @param rejectedChunks the number of chunks that failed verification and were requested again
 * @param bytesSent the number of payload bytes that this node has sent
 * @param limitBitsPerSecond the maximum rate at which each node sends this transfer; 0 for no limit
 * @param links the number of open connections that carry this transfer
 * @param longestStall the longest time between two verified chunks, excluding the wait for the first
 * @param detail why the transfer is queued, has failed or has ended early; empty otherwise
 * @param outcome the outcome as far as this node knows; empty until it is known, which can be before the transfer ends
 * @param receivers on the source, the progress of all recipients, including late joiners; empty on other nodes
 * @param isDirectory whether a directory is transferred
 * @param growing whether the content is a stream whose final length this node does not know yet
 * @param hook the result of the program that this node runs for a received file; empty if none runs
 */
public record TransferStatus(
        String id,
        String source,
        String fileName,
        long fileBytes,
        long verifiedBytes,
        long resumedBytes,
        State state,
        long bytesReceived,
        long duplicateBytes,
        long rejectedChunks,
        long bytesSent,
        long limitBitsPerSecond,
        int links,
        Duration longestStall,
        String detail,
        Optional<Outcome> outcome,
        Optional<TransferProgress> receivers,
        boolean isDirectory,
        boolean growing,
        Optional<HookResult> hook) {
    /** Creates the status of a plain file, without an outcome, the progress of recipients or a hook. */
    public TransferStatus(
            String id,
            String source,
            String fileName,
            long fileBytes,
            long verifiedBytes,
            long resumedBytes,
            State state,
            long bytesReceived,
            long duplicateBytes,
            long rejectedChunks,
            long bytesSent,
            long limitBitsPerSecond,
            int links,
            Duration longestStall,
            String detail) {
        this(
                id,
                source,
                fileName,
                fileBytes,
                verifiedBytes,
                resumedBytes,
                state,
                bytesReceived,
                duplicateBytes,
                rejectedChunks,
                bytesSent,
                limitBitsPerSecond,
                links,
                longestStall,
                detail,
                Optional.empty(),
                Optional.empty(),
                false,
                false,
                Optional.empty());
    }

    /** The states of a node in a transfer. */
    public enum State {
        /** This node is the source, and some recipients have not finished. */
        SENDING,
        /** This node is missing chunks. */
        RECEIVING,
        /**
         * This node has the complete file and serves it to late joiners. On the source, the results of all recipients
         * are known.
         */
        COMPLETE,
        /** This node could not store the file, and only relays it; or it is the source, and could not read the file. */
        FAILED,
        /** The source has ended the transfer. */
        ENDED
    }

    /** The outcome of a transfer. On the source, it covers all recipients; on a recipient, only that node. */
    public enum Outcome {
        /** On the source: every recipient has the file. On a recipient: this node has the file. */
        COMPLETE,
        /** Some recipients failed, left or disappeared. Only on the source. */
        PARTIAL,
        /** There were no recipients. Only on the source. */
        NOBODY,
        /**
         * On the source: the transfer ended before every recipient had the file. On a recipient: it ended before this
         * node had the file. {@code detail} gives the reason.
         */
        CANCELLED,
        /** This node could not read or store the file. */
        FAILED
    }
}
