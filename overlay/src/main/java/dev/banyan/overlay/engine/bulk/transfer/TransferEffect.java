package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;

/**
 * An action that a {@link TransferCore} requires of its shell, which executes effects in order.
 *
 * <p>A {@code link} is the number of a bulk link. A {@code handle} is the number by which the shell identifies the
 * bytes of a received page or chunk.
 */
public sealed interface TransferEffect {
    /** An effect that the shell passes on to the group's coordinator. */
    sealed interface ForGroup extends TransferEffect {}

    record SendFrame(int link, BulkFrame frame) implements TransferEffect {}

    /** Sends a digest page that this node holds. On each link, a page precedes the first of its chunks. */
    record SendPage(int link, int page) implements TransferEffect {}

    /**
     * Sends a chunk from memory if possible, and otherwise from the file. The shell responds with {@link TransferCore#sendDone},
     * {@link TransferCore#compressedSendDone} or {@link TransferCore#sendFailed}.
     */
    record SendChunk(int link, int index) implements TransferEffect {}

    /**
     * Compares the chunk's digest with the digest in its page. The shell responds with {@link
     * TransferCore#chunkVerified} or {@link TransferCore#chunkRejected}.
     *
     * @param store whether a valid chunk is then written to the file. The shell reports the write with {@link
     *     TransferCore#chunkStored} or {@link TransferCore#storeFailed}. The bytes stay in memory until that report (or
     *     until {@link Forget}, if they are not stored), and until no {@link SendChunk} needs them.
     */
    record Verify(int index, long handle, boolean store) implements TransferEffect {}

    /** Releases a verified chunk that a {@link PureRelay} has kept in memory and no longer needs. */
    record Forget(int index) implements TransferEffect {}

    /** Holds the received page until the transfer ends. */
    record KeepPage(int page, long handle) implements TransferEffect {}

    /** Releases a received page or chunk without using it. */
    record Drop(long handle, DropReason reason) implements TransferEffect {}

    /**
     * Source only: reads the chunks of the page and computes their digests. The shell responds with {@link
     * TransferCore#pageReady} or {@link TransferCore#sourceFailed}.
     */
    record MakePage(int page) implements TransferEffect {}

    /**
     * Commits the file once all chunks and pages are present: checks its digest, syncs it and renames it. The shell
     * responds with {@link TransferCore#finished}, {@link TransferCore#finishFailed} or, if the copy proves damaged,
     * {@link TransferCore#storeFailed}.
     */
    record Finish() implements TransferEffect {}

    /**
     * Closes and deletes the temporary file, because this node can no longer store its copy. Chunks that were not
     * written to the file stay in memory until {@link Forget}.
     */
    record AbandonFile() implements TransferEffect {}

    /** Reports that the length of piped input is now known. The core has updated its header accordingly. */
    record StreamEnds(BulkFrame.End end) implements TransferEffect {}

    /** Closes a link, which the core has already removed. The reason is sent to the peer and logged. */
    record CloseLink(int link, CloseCause cause, String reason) implements TransferEffect {}

    /** Reports that a link to a peer with the role {@code PARENT} is no longer needed, because both ends have the whole file. */
    record LinkDone(int link) implements TransferEffect {}

    /**
     * Requests links to peers that can supply chunks, because this pure relay lacks chunks for its downstream peers.
     * The relay might have closed its earlier links after {@link LinkDone}, or never have opened any.
     */
    record LinksWanted() implements ForGroup {}

    /**
     * Reports this node's progress or result to the shell's listener. Progress is reported at most once per {@code
     * HAVE_INTERVAL}, and a final state at once.
     */
    record Progressed(MemberState state) implements TransferEffect {}

    /** Reports this node's data rates over the last window of at least a second, if it sent or received any data. */
    record Measured(AccessRate rate) implements ForGroup {}

    /** Requests a slot under the cross-site limit. The shell responds with {@link TransferCore#slotGranted}. */
    record SlotWanted(SiteSlot.Request request) implements ForGroup {}

    /** Requests links to more members, because this node has begun to pull. It is emitted at most once. */
    record PullPeersWanted() implements ForGroup {}

    /** Dials {@link ParallelLinks} to a peer to which one link is already open; at most once for each peer. */
    record ParallelLinksWanted(NodeId peer) implements ForGroup {}

    /**
     * Asks the shell why a link has unsent chunks. If the chunks are waiting for the network or for a rate limit, and
     * this node is not short of CPU time, the shell calls {@link TransferCore#pathLimited}.
     */
    record CheckPath(int link) implements TransferEffect {}

    /** The reason for discarding a received page or chunk. */
    enum DropReason {
        /** The node already has the page or chunk, or is verifying another copy of the chunk. */
        DUPLICATE,
        /** This node is a pure relay whose peers no longer need the chunk, or is still checking its partial copy. */
        NOT_WANTED,
        /** The data arrived on a link that the core has closed or does not know. */
        LINK_CLOSED,
        PROTOCOL_ERROR,
        /** The transfer has ended on this node. */
        TRANSFER_OVER
    }

    /** The reason for which the core closes a link. */
    enum CloseCause {
        PROTOCOL_ERROR,
        /** The number of corrupt chunks from the peer has reached {@code BAD_CHUNK_LIMIT}. */
        BAD_CHUNKS,
        /** This node has as many links of the transfer as {@code link-limit} allows. */
        TOO_MANY_LINKS,
        /** The peer has left this node's pulls unanswered for too long. */
        STALLED,
        /** The transfer has ended on this node. */
        TRANSFER_OVER;

        /** Whether the link is closed because the peer sent invalid data. */
        public boolean isPeersFault() {
            return this == PROTOCOL_ERROR || this == BAD_CHUNKS;
        }
    }
}
