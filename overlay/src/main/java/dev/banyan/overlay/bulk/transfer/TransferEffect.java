package dev.banyan.overlay.bulk.transfer;

import dev.banyan.tree.protocol.NodeId;

/** What a {@link TransferCore} asks of its shell. Carried out in order. */
public sealed interface TransferEffect {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    void accept(Visitor visitor);

    /** Sends a frame. */
    record SendFrame(int link, BulkFrame frame) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.sendFrame(this);
        }
    }

    /** Sends a digest page that this node holds; always before the first chunk of the page on that link. */
    record SendPage(int link, int page) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.sendPage(this);
        }
    }

    /** Sends a chunk, from memory while it is there, else from the file; answered by {@link TransferCore#sendDone} or {@link TransferCore#sendFailed}. */
    record SendChunk(int link, int index) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.sendChunk(this);
        }
    }

    /**
     * Compares the chunk's digest with its page; answered by {@link TransferCore#chunkVerified} or {@link TransferCore#chunkRejected}.
     *
     * @param store whether a right one is then written to the file; answered by {@link TransferCore#chunkStored} or
     *     {@link TransferCore#storeFailed}. The bytes stay in memory until one of these, or until Forget, and while a SendChunk of the chunk is not done.
     */
    record Verify(int index, long handle, boolean store) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.verify(this);
        }
    }

    /** The bytes of a verified chunk that was not stored are needed no longer (this node is a pure relay). */
    record Forget(int index) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.forget(this);
        }
    }

    /** Holds the received page until the transfer ends. */
    record KeepPage(int page, long handle) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.keepPage(this);
        }
    }

    /** Releases a received page or chunk unused. */
    record Drop(long handle, DropReason reason) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.drop(this);
        }
    }

    /** Source only: reads and digests the chunks of the page; answered by {@link TransferCore#pageReady} or {@link TransferCore#sourceFailed}. */
    record MakePage(int page) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.makePage(this);
        }
    }

    /** All chunks are stored and all pages held: check the file digest, sync, rename; answered by
     * {@link TransferCore#finished} or {@link TransferCore#finishFailed}. */
    record Finish() implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.finish(this);
        }
    }

    /** This node's copy has failed: closes and deletes its temporary file. Unstored chunks stay in memory until Forget. */
    record AbandonFile() implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.abandonFile(this);
        }
    }

    /** The end of the stream is known, so the core's header has changed. */
    record StreamEnds(BulkFrame.End end) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.streamEnds(this);
        }
    }

    /** Closes a link; the core has already forgotten it. The reason is told to the peer and logged. */
    record CloseLink(int link, CloseCause cause, String reason) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.closeLink(this);
        }
    }

    /** This node and the peer have the whole file: there is nothing left to carry for the link, which this node has dialled. */
    record LinkDone(int link) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.linkDone(this);
        }
    }

    /**
     * Others take from this node what it does not have: links that were done with, or not needed so far, are needed after all.
     */
    record LinksWanted() implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.linksWanted(this);
        }
    }

    /**
     * How far this node is; to be handed to the directory and to whoever watches. At most every {@code have-interval} while it
     * receives, at once when final.
     */
    record Progressed(MemberState state) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.progressed(this);
        }
    }

    /**
     * This node's rates over the last second or somewhat more, if it moved any data.
     *
     * @param hasOlderPeer whether a peer of a planned transfer runs a release without pulls
     */
    record Measured(AccessRate rate, boolean hasOlderPeer) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.measured(this);
        }
    }

    /** Requests a share of the cross-site limit; {@link TransferCore#slotGranted} is the response. */
    record SlotWanted(SiteSlot.Request request) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.slotWanted(this);
        }
    }

    /** This node has begun to pull, and needs links to more holders. At most once. */
    record PeersWanted() implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.peersWanted(this);
        }
    }

    /** Dials the {@link ParallelLinks} to a peer, to which one link is open. At most once for each peer. */
    record ParallelLinksWanted(NodeId peer) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.parallelLinksWanted(this);
        }
    }

    /** Asks why a link has unsent chunks. The shell calls {@link TransferCore#pathLimited} if they wait for the network or a rate limit. */
    record CheckPath(int link) implements TransferEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.checkPath(this);
        }
    }

    /** Why received bytes are not used; each is counted. */
    enum DropReason {
        /** The node has the chunk or page, or is getting it from elsewhere and has it in hand. */
        DUPLICATE,
        /** This node is a pure relay and nobody needs the chunk through it any more, or it does not know yet what it has. */
        NOT_WANTED,
        /** It came over a link that the core has closed or does not know. */
        LINK_CLOSED,
        /** It broke the rules of the protocol. */
        PROTOCOL_ERROR,
        /** The transfer is over here. */
        TRANSFER_OVER
    }

    /** Why the core closes a link; each is counted. */
    enum CloseCause {
        /** The peer broke the rules of the protocol. */
        PROTOCOL_ERROR,
        /** The peer sent more wrong chunks than {@code bad-chunk-limit} allows. */
        BAD_CHUNKS,
        /** This node has as many links of the transfer as {@code link-limit} allows. */
        TOO_MANY_LINKS,
        /** Pulls that the peer has not answered occupy the window. */
        STALLED,
        /** The transfer is over at this node. */
        TRANSFER_OVER;

        /** Whether it is closed because of what the peer sent. */
        public boolean isPeersFault() {
            return this == PROTOCOL_ERROR || this == BAD_CHUNKS;
        }
    }

    /** One method per kind. */
    interface Visitor {
        void sendFrame(SendFrame effect);

        void sendPage(SendPage effect);

        void sendChunk(SendChunk effect);

        void verify(Verify effect);

        void forget(Forget effect);

        void keepPage(KeepPage effect);

        void drop(Drop effect);

        void makePage(MakePage effect);

        void finish(Finish effect);

        void abandonFile(AbandonFile effect);

        void streamEnds(StreamEnds effect);

        void closeLink(CloseLink effect);

        void linkDone(LinkDone effect);

        void linksWanted(LinksWanted effect);

        void progressed(Progressed effect);

        void measured(Measured effect);

        void slotWanted(SlotWanted effect);

        void peersWanted(PeersWanted effect);

        void parallelLinksWanted(ParallelLinksWanted effect);

        void checkPath(CheckPath effect);
    }
}
