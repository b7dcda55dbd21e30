package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.net.actor.Releasable;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import io.netty.buffer.ByteBuf;

/** A message to a {@link TransferActor} from its own links, disk tasks and timers, or from the producer of its content. */
sealed interface TransferEvent extends TransferCommand {
    record LinkOpened(BulkLinkPort port, Link link) implements TransferEvent, Releasable {
        @Override
        public void release() {
            link.close(BulkLinkPorts.ENDED_REASON);
        }
    }

    record ChunkReceived(BulkLinkPort port, DecodedFrame.Chunk chunk, ByteBuf payload)
            implements TransferEvent, Releasable {
        @Override
        public void release() {
            payload.release();
        }
    }

    record PageReceived(BulkLinkPort port, DecodedFrame.Page page, ByteBuf payload)
            implements TransferEvent, Releasable {
        @Override
        public void release() {
            payload.release();
        }
    }

    /** A frame without a payload: a grant of credit, a have-map, or a step of the compression handshake. */
    record ControlReceived(BulkLinkPort port, DecodedFrame.Signal frame) implements TransferEvent {}

    /** A full link has become writable again. */
    record LinkDrained(BulkLinkPort port) implements TransferEvent {}

    record LinkSuspected(BulkLinkPort port, boolean suspected) implements TransferEvent {}

    /** A link has closed, or a dial has failed. */
    record LinkClosed(BulkLinkPort port, LinkEnd end) implements TransferEvent {}

    /** The result of a disk task. Its callback releases buffers, so it runs even if the actor has stopped. */
    record DiskTaskEnded(DiskQueue queue, Runnable callback) implements TransferEvent, Releasable {
        @Override
        public void release() {
            queue.completeWithoutActor(callback);
        }
    }

    /** A timer has fired, or a step that waited for another thread can continue. */
    record TaskDue(Runnable task) implements TransferEvent {}

    /** Follows the messages that were in the mailbox when a batch of inputs began. */
    record BatchEnded() implements TransferEvent {}

    /**
     * Source only: a chunk of piped input or of a download is on disk.
     *
     * @param digests the chunk's digest; for the last chunk of a download, followed by the digest of all chunk digests
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and the producer does not modify the array
    record ChunkProduced(int index, byte[] digests) implements TransferEvent {}

    record PipedInputEnded(BulkFrame.End end) implements TransferEvent {}

    /** A download is durable, and has its final name. */
    record DownloadCommitted() implements TransferEvent {}

    /** Piped input or a download has failed. */
    record SourceFailed(String reason, boolean keepsPartialCopy) implements TransferEvent {}

    /** This recipient has no copy, and only relays from memory. */
    record CopyAbandoned(String reason) implements TransferEvent {}

    /** See {@link TransferActor#cancel}. */
    record Cancelled(String reason, boolean keepsPartialCopy) implements TransferEvent {}
}
