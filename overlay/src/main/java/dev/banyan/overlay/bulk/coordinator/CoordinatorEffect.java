package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.PlanJob;
import dev.banyan.overlay.bulk.transfer.SiteSlot;
import dev.banyan.overlay.bulk.transfer.TransferCore;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.bulk.transfer.TransferSignature;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/** An action that the shell must perform for a {@link TransferCoordinator}. Effects run in order. */
public sealed interface CoordinatorEffect {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    void accept(Visitor visitor);

    /** Sends a message over the tree link to the peer. */
    record SendMessage(NodeId peer, TransferMessage message) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.sendMessage(this);
        }
    }

    /**
     * This node takes part in a new transfer from now on: make its {@link TransferCore}.
     *
     * @param learntFrom the neighbour who announced it; empty at the source
     * @param content all of the file, if it came along
     * @param trace that neighbour's part in the trace of the transfer, if there is one
     */
    record Start(
            TransferHeader header, Optional<NodeId> learntFrom, Optional<InlineContent> content, Optional<String> trace)
            implements CoordinatorEffect {
        /** Of a transfer that is not traced. */
        public Start(TransferHeader header, Optional<NodeId> learntFrom, Optional<InlineContent> content) {
            this(header, learntFrom, content, Optional.empty());
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.start(this);
        }
    }

    /** Of a transfer something is refused: an announcement, a request or results beyond a bound or against the rules. */
    record Refused(TransferId id, String reason) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.refused(this);
        }
    }

    /**
     * Dials a bulk link to the peer; answered by {@link TransferCoordinator#bulkLinkOpened} or {@link TransferCoordinator#bulkLinkClosed}.
     *
     * @param dataAddress {@code host:port} where the peer accepts links; empty: the peer is the parent in the group's tree, whose
     *     address the shell knows
     */
    record OpenBulkLink(TransferId id, NodeId peer, Optional<String> dataAddress) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.openBulkLink(this);
        }
    }

    /** The peer is no neighbour any more: closes the bulk links of the transfer to it, open or being dialled. */
    record CloseBulkLinks(TransferId id, NodeId peer) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.closeBulkLinks(this);
        }
    }

    /**
     * This node is to look whether the stripes of the transfer need another plan: runs the job beside the event loop;
     * {@link TransferCoordinator#planMade} is the answer.
     */
    record MakePlan(TransferId id, PlanJob job) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.makePlan(this);
        }
    }

    /**
     * Who is to push each stripe of the transfer to this node: for {@link TransferCore#planned}.
     *
     * @param parents one for each stripe; empty where the plan names none
     */
    record Planned(TransferId id, List<Optional<NodeId>> parents) implements CoordinatorEffect {
        public Planned {
            parents = List.copyOf(parents);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.planned(this);
        }
    }

    /**
     * This node may send so much of the transfer from now on, over all its links.
     *
     * @param bitsPerSecond 0 for no limit
     */
    record Limited(TransferId id, long bitsPerSecond) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.limited(this);
        }
    }

    /** The cross-site limit has changed: for {@link TransferCore#crossSiteLimited}. */
    record CrossSiteLimited(TransferId id, long bitsPerSecond) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.crossSiteLimited(this);
        }
    }

    /** The response to {@link TransferCoordinator#slotWanted}: for {@link TransferCore#slotGranted}. */
    record SlotGranted(TransferId id, boolean inbound, SiteSlot slot) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.slotGranted(this);
        }
    }

    /** The signature of a transfer that has started on this node is known. */
    record Signed(TransferId id, TransferSignature signature) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.signed(this);
        }
    }

    /**
     * The transfer is over: cancel its core, close all its bulk links.
     *
     * @param mayReturn an unfinished copy stays for when the source is back
     */
    record End(TransferId id, String reason, boolean mayReturn, Optional<String> cause) implements CoordinatorEffect {
        /** Without an {@link TransferEndCause}. */
        public End(TransferId id, String reason, boolean mayReturn) {
            this(id, reason, mayReturn, Optional.empty());
        }

        /** Whether the content is not what its key says, so that a partial copy is worthless. */
        public boolean isWrongContent() {
            return cause.filter(TransferEndCause.WRONG_CONTENT::equals).isPresent();
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.end(this);
        }
    }

    /** At the source: {@link TransferCoordinator#outcome} of the transfer has changed. */
    record ResultsChanged(TransferId id) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.resultsChanged(this);
        }
    }

    /**
     * The node that is about to leave has nothing more to wait for here.
     *
     * @param unanswered transfers that have ended at this node and whose sources may not know it: the time was over
     */
    record MayLeave(List<TransferId> unanswered) implements CoordinatorEffect {
        public MayLeave {
            unanswered = List.copyOf(unanswered);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.mayLeave(this);
        }
    }

    /**
     * This node is to fetch content from outside the group, if it does not keep it, and to {@linkplain TransferCoordinator#send send} it from
     * the first byte on; {@link TransferCoordinator#fetching} tells that it is at it.
     *
     * @param grant for the header's {@link dev.banyan.overlay.bulk.transfer.OriginFetch}
     * @param mayDownloadParts see {@link TransferMessage.FetchGranted}
     */
    record FetchOrigin(String key, long grant, Optional<Boolean> mayDownloadParts) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.fetchOrigin(this);
        }
    }

    /** Searches this node's cache for the group, and responds with {@link TransferCoordinator#lookedUp}. */
    record LookInStore(String key) implements CoordinatorEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.lookInStore(this);
        }
    }

    /** One method per kind. */
    interface Visitor {
        void sendMessage(SendMessage effect);

        void start(Start effect);

        void refused(Refused effect);

        void openBulkLink(OpenBulkLink effect);

        void closeBulkLinks(CloseBulkLinks effect);

        void makePlan(MakePlan effect);

        void planned(Planned effect);

        void limited(Limited effect);

        void crossSiteLimited(CrossSiteLimited effect);

        void slotGranted(SlotGranted effect);

        void signed(Signed effect);

        void end(End effect);

        void resultsChanged(ResultsChanged effect);

        void mayLeave(MayLeave effect);

        void fetchOrigin(FetchOrigin effect);

        void lookInStore(LookInStore effect);
    }
}
