package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.PlanJob;
import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/** An action that a {@link TransferCoordinator} requests from its shell, the caller that performs its I/O. Effects run in order. */
public sealed interface CoordinatorEffect {
    /** An effect that does not concern the tree, so the group's core passes it to its host unchanged. */
    sealed interface HostEffect extends CoordinatorEffect {}

    record SendMessage(NodeId peer, TransferMessage message) implements CoordinatorEffect {}

    /**
     * Creates the {@code TransferCore} for a transfer in which this node now takes part.
     *
     * @param learntFrom the neighbour that announced the transfer; empty at the source
     * @param content the whole file, if the announcement carried it
     * @param trace the announcing neighbour's trace context, if the transfer is traced
     */
    record Start(
            TransferHeader header, Optional<NodeId> learntFrom, Optional<InlineContent> content, Optional<String> trace)
            implements HostEffect {}

    /** Reports that a send of this node waits for its turn. {@link Start} follows, or {@link Refused} if it is cancelled or superseded. */
    record Queued(TransferHeader header, String reason) implements HostEffect {}

    /** Reports that a peer's message or a local request was rejected, because it is invalid or exceeds a limit. */
    record Refused(TransferId id, String reason) implements HostEffect {}

    /**
     * Dials a bulk link to the peer. The shell responds with {@link TransferCoordinator#bulkLinkOpened} or {@link
     * TransferCoordinator#bulkLinkClosed}.
     *
     * @param dataAddress the {@code host:port} at which the peer accepts links; empty if the peer is this node's parent
     *     in the group's tree, whose address the shell knows
     */
    record OpenBulkLink(TransferId id, NodeId peer, Optional<String> dataAddress) implements CoordinatorEffect {}

    /** Closes the transfer's bulk links to the peer, both open links and pending dials. */
    record CloseBulkLinks(TransferId id, NodeId peer) implements HostEffect {}

    /**
     * Runs a job that decides whether the transfer needs a new plan, and computes the plan. The shell runs the job off the
     * event loop and then calls {@link TransferCoordinator#planMade}.
     */
    record MakePlan(TransferId id, PlanJob job) implements HostEffect {}

    /** Passes each stripe's parent to {@link TransferCore#setPlannedParents}; empty where the plan names none. */
    record SetPlannedParents(TransferId id, List<Optional<NodeId>> parents) implements HostEffect {
        public SetPlannedParents {
            parents = List.copyOf(parents);
        }
    }

    /** Sets the rate at which this node may send the transfer, summed over all its links; 0 for no limit. */
    record SetSendLimit(TransferId id, long bitsPerSecond) implements HostEffect {}

    /** Passes a changed cross-site limit to {@link TransferCore#setCrossSiteLimit}. */
    record SetCrossSiteLimit(TransferId id, long bitsPerSecond) implements HostEffect {}

    /** Passes a slot to {@code TransferCore#slotGranted}, in response to {@link TransferCoordinator#slotWanted}. */
    record SlotGranted(TransferId id, boolean inbound, SiteSlot slot) implements HostEffect {}

    /** Passes the source's signature to the shell for verification. The transfer has already started on this node. */
    record VerifySignature(TransferId id, TransferSignature signature) implements HostEffect {}

    /**
     * Ends a transfer: cancels its {@link TransferCore} and closes all its bulk links.
     *
     * @param mayReturn whether to keep the partial copy, because the transfer may resume
     * @param cause a code from {@link TransferEndCause}, if one applies
     */
    record End(TransferId id, String reason, boolean mayReturn, Optional<String> cause) implements HostEffect {
        public End(TransferId id, String reason, boolean mayReturn) {
            this(id, reason, mayReturn, Optional.empty());
        }

        /** Whether the downloaded content does not match its cache key, so that a partial copy is worthless. */
        public boolean isWrongContent() {
            return cause.filter(TransferEndCause.WRONG_CONTENT::equals).isPresent();
        }
    }

    /** Signals, at the source of a transfer, that {@link TransferCoordinator#outcome} has changed. */
    record ResultsChanged(TransferId id) implements HostEffect {}

    /**
     * Signals that this node may now leave the group.
     *
     * @param unanswered the finished transfers whose sources did not acknowledge this node's result before the timeout
     */
    record ReadyToLeave(List<TransferId> unanswered) implements CoordinatorEffect {
        public ReadyToLeave {
            unanswered = List.copyOf(unanswered);
        }
    }

    /**
     * Grants this node a lease, the right to download content for the group, unless {@code mayDownloadParts} is false. The shell
     * downloads the content from the origin, unless the content is cached, and {@linkplain TransferCoordinator#send sends} the bytes to
     * the group as they arrive. The shell reports progress with {@link TransferCoordinator#downloadProgressed}.
     *
     * @param grant the epoch (sequence number) of the lease, for the transfer's header
     * @param mayDownloadParts present only for a bundle (several blobs requested together) that no member has cached as
     *     a whole. True if no member has, claims or downloads any part. False denies the lease, so that the parts must
     *     be requested separately
     * @param probeBytes if positive, the lease is only offered. The shell calls {@link TransferCoordinator#acceptLeaseOffer} if
     *     it obtains this many bytes from the origin within a second, and otherwise does nothing
     */
    record FetchOrigin(String key, long grant, Optional<Boolean> mayDownloadParts, long probeBytes)
            implements HostEffect {}

    /**
     * Searches this node's cache for content that a member needs. The shell responds with {@link
     * TransferCoordinator#cacheSearched} or {@link TransferCoordinator#noBundlePartsFound}.
     *
     * @param isAuthorized whether a client has proved its right to read the content; see {@link
     *     TransferCoordinator#authorize}
     */
    record SearchCache(String key, boolean isAuthorized) implements HostEffect {}
}
