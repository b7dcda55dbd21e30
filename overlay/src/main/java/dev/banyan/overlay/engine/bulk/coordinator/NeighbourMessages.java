package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/** Validates the transfer messages from tree neighbours and dispatches them. */
record NeighbourMessages(
        Neighbourhood neighbourhood,
        KnownTransfers transfers,
        TransferLifecycle lifecycle,
        Planning planning,
        RouteDistribution routes,
        AccessReports accessReports,
        FetchLeases leases,
        SiteSlots slots) {
    /** Handles a message, unless its sender is not a neighbour. */
    void dispatch(NodeId from, TransferMessage message, long nowNanos) {
        LinkRole role = neighbourhood.role(from);
        if (role != null) {
            new Dispatcher(from, role, nowNanos).dispatch(message);
        }
    }

    private final class Dispatcher {
        private final NodeId from;
        private final LinkRole role;
        private final long nowNanos;

        Dispatcher(NodeId from, LinkRole role, long nowNanos) {
            this.from = from;
            this.role = role;
            this.nowNanos = nowNanos;
        }

        void dispatch(TransferMessage message) {
            switch (message) {
                case TransferMessage.Progress progress -> onProgress(progress);
                case TransferMessage.Results results -> onResults(results);
                case TransferMessage.Announce announce -> onAnnounce(announce);
                case TransferMessage.Limit limit -> onLimit(limit);
                case TransferMessage.Signed signed -> onSigned(signed);
                case TransferMessage.Plan plan -> onPlan(plan);
                case TransferMessage.Routes part -> onRoutes(part);
                case TransferMessage.RouteWanted wanted -> onRouteWanted(wanted);
                case TransferMessage.RecipientsNamed named -> onRecipientsNamed(named);
                case TransferMessage.RecipientsJoined joined -> onRecipientsJoined(joined);
                case TransferMessage.RecipientsLeft left -> onRecipientsLeft(left);
                case TransferMessage.Ended ended -> onEnded(ended);
                case TransferMessage.AccessTold told -> onAccessTold(told);
                case TransferMessage.Missed missed -> onMissed(missed);
                case TransferMessage.ClaimFetch claim -> onClaimFetch(claim);
                case TransferMessage.FetchGranted granted -> onFetchGranted(granted);
                case TransferMessage.FetchProgressed progressed -> onFetchProgressed(progressed);
                case TransferMessage.LeaseOffered offered ->
                    leases.onLeaseOffered(offered, role != LinkRole.PARENT, nowNanos);
                case TransferMessage.ContentSought sought -> leases.cacheLookup.onQuery(sought, from, nowNanos);
                case TransferMessage.ContentKept kept -> onContentKept(kept);
                case TransferMessage.CachesSearched searched -> leases.cacheLookup.onFinalResponse(searched, from);
                case TransferMessage.SlotWanted wanted -> onSlotWanted(wanted);
                case TransferMessage.SlotGranted granted -> onSlotGranted(granted);
                case TransferMessage.Reachability reachability -> onReachability(reachability);
            }
        }

        private void onAnnounce(TransferMessage.Announce message) {
            TransferId id = message.header().id();
            TransferRecord newer = transfers.findSuperseding(message.header());
            if (newer != null) {
                newer.announce(from);
                return;
            }
            TransferMessage.Ended endMessage = transfers.endMessage(id);
            if (endMessage != null && !endMessage.sourceGone()) {
                neighbourhood.send(from, endMessage);
                return;
            }
            // The transfer may have ended here only because its source seemed gone, for example during a partition. The
            // announcement shows that the source is reachable, so the transfer starts again.
            transfers.forgetEnd(id);
            boolean sparesEarlier = message.sparesEarlier().orElse(false);
            lifecycle.endSuperseded(message.header(), sparesEarlier);
            Optional<String> refusalReason = findRefusalReason(message);
            if (refusalReason.isPresent()) {
                lifecycle.refuse(id, "announced by " + from + refusalReason.get());
                return;
            }
            TransferRecord transfer = transfers.get(id);
            boolean wasKnown = transfer != null;
            if (transfer == null) {
                lifecycle.withdrawObsoletedBy(message.header(), sparesEarlier, nowNanos);
                transfer = lifecycle.begin(
                        message.header(),
                        Optional.of(from),
                        message.limit(),
                        message.content(),
                        message.trace(),
                        sparesEarlier,
                        nowNanos);
            } else {
                limitReceived(transfer, message.limit());
            }
            if (role == LinkRole.PARENT && !transfer.wasAnnouncedBy(from)) {
                lifecycle.sendNames(transfer, from);
            }
            transfer.onAnnouncement(from, role, message);
            if (wasKnown && message.content().isPresent()) {
                transfer.onLateInlineContent(from);
            }
        }

        /**
         * Returns why an announcement is invalid or over quota, as text to append to "announced by NODE"; else empty.
         */
        private Optional<String> findRefusalReason(TransferMessage.Announce message) {
            TransferHeader header = message.header();
            Optional<InlineContent> content = message.content();
            if (content.isPresent() && content.get().length() != header.fileBytes()) {
                return Optional.of(" with " + content.get().length() + " of " + header.fileBytes() + " bytes");
            }
            TransferRecord transfer = transfers.get(header.id());
            if (transfer != null) {
                return transfer.header.describesSameTransfer(header)
                        ? Optional.empty()
                        : Optional.of(" with a conflicting header");
            }
            Optional<String> quotaRejection = transfers.quotaRejection(header);
            if (quotaRejection.isPresent()) {
                return Optional.of(": " + quotaRejection.get());
            }
            return header.source().equals(neighbourhood.self)
                    ? Optional.of(" with this node as its source, but this node did not send it")
                    : Optional.empty();
        }

        private void onLimit(TransferMessage.Limit message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                limitReceived(transfer, message.limit());
            }
        }

        private void onSigned(TransferMessage.Signed message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && !transfer.isSource) {
                lifecycle.addSignature(transfer, message.signature(), from);
            }
        }

        private void limitReceived(TransferRecord transfer, TransferLimit limit) {
            if (!limit.isNewerThan(transfer.limit)) {
                return;
            }
            if (transfer.isSource) {
                lifecycle.refuse(
                        transfer.header.id(), from + " sent a rate limit that this node, the source, did not set");
            } else {
                lifecycle.applyRateLimit(transfer, limit, from);
            }
        }

        private void onAccessTold(TransferMessage.AccessTold message) {
            if (role == LinkRole.CHILD) {
                accessReports.reportRate(message.member(), message.rate(), nowNanos);
            }
        }

        private void onMissed(TransferMessage.Missed message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD) {
                lifecycle.askRootAbout(transfer, message.members());
            }
        }

        private void onPlan(TransferMessage.Plan message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                planning.partReceived(transfer, from, message, nowNanos)
                        .ifPresent(reason -> lifecycle.refuse(message.id(), from + " sent an invalid plan: " + reason));
            }
        }

        private void onRoutes(TransferMessage.Routes message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                routes.received(transfer, from, message, nowNanos);
            }
        }

        private void onRouteWanted(TransferMessage.RouteWanted message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD) {
                routes.routeRequested(transfer, message.member());
            }
        }

        private void onRecipientsNamed(TransferMessage.RecipientsNamed message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null
                    && role == LinkRole.CHILD
                    && transfer.header.recipients().isSelection()) {
                lifecycle.addRecipientNames(transfer, message.names());
            }
        }

        private void onProgress(TransferMessage.Progress message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                transfer.results.sumReceived(from, message.verifiedBytes());
            }
        }

        private void onEnded(TransferMessage.Ended message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && rejectsEnd(transfer, message)) {
                transfer.announce(from);
            } else {
                lifecycle.end(message, from);
            }
        }

        private void onRecipientsJoined(TransferMessage.RecipientsJoined message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD && transfer.header.isOpen()) {
                lifecycle.onMembersJoined(transfer, message.members());
            }
        }

        private void onRecipientsLeft(TransferMessage.RecipientsLeft message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD) {
                lifecycle.onMembersLeft(transfer, message.members());
            }
        }

        private void onClaimFetch(TransferMessage.ClaimFetch message) {
            if (role == LinkRole.CHILD) {
                leases.onClaim(message, from, nowNanos);
            }
        }

        private void onFetchGranted(TransferMessage.FetchGranted message) {
            if (role == LinkRole.PARENT) {
                leases.onLeaseGranted(message, nowNanos);
            }
        }

        private void onFetchProgressed(TransferMessage.FetchProgressed message) {
            if (role == LinkRole.CHILD) {
                leases.onProgressReport(message, nowNanos);
            }
        }

        private void onContentKept(TransferMessage.ContentKept message) {
            if (role == LinkRole.CHILD) {
                leases.onHolderReport(message, from, nowNanos);
            }
        }

        private void onSlotWanted(TransferMessage.SlotWanted message) {
            if (role == LinkRole.CHILD) {
                slots.bookOrForward(message, nowNanos);
            }
        }

        private void onSlotGranted(TransferMessage.SlotGranted message) {
            if (role == LinkRole.PARENT) {
                slots.acceptOrForward(message);
            }
        }

        private void onReachability(TransferMessage.Reachability message) {
            if (role == LinkRole.CHILD) {
                accessReports.reportReachability(message);
            }
        }

        /**
         * Whether to reject a neighbour's message that ends a transfer.
         *
         * <p>If the message says that the source seems gone, the source itself rejects it. So does a node whose path to
         * the source leads through another neighbour.
         *
         * <p>If the message gives any other reason, all nodes except the source accept it. The source accepts it only
         * for a download, which another member can take over.
         */
        private boolean rejectsEnd(TransferRecord transfer, TransferMessage.Ended message) {
            boolean hasOtherPath = transfer.towardsSource()
                    .filter(nextHop -> !nextHop.equals(from))
                    .isPresent();
            return message.sourceGone()
                    ? transfer.isSource || hasOtherPath
                    : transfer.isSource && !transfer.header.isOpen();
        }

        private void onResults(TransferMessage.Results message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                transfer.resultsReceived(from, message, nowNanos);
            }
        }
    }
}
