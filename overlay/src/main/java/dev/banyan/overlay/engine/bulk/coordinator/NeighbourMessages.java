package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;

/** Validates the transfer messages from tree neighbours and dispatches them. */
final class NeighbourMessages {
    private final Neighbourhood neighbourhood;
    private final KnownTransfers transfers;
    private final TransferLifecycle lifecycle;
    private final Planning planning;
    private final RouteDistribution routes;
    private final AccessReports access;
    private final FetchLeases leases;
    private final SiteSlots slots;

    NeighbourMessages(
            Neighbourhood neighbourhood,
            KnownTransfers transfers,
            TransferLifecycle lifecycle,
            Planning planning,
            RouteDistribution routes,
            AccessReports access,
            FetchLeases leases,
            SiteSlots slots) {
        this.neighbourhood = neighbourhood;
        this.transfers = transfers;
        this.lifecycle = lifecycle;
        this.planning = planning;
        this.routes = routes;
        this.access = access;
        this.leases = leases;
        this.slots = slots;
    }

    /** Handles a message, unless its sender is not a neighbour. */
    void dispatch(NodeId from, TransferMessage message, long nowNanos) {
        LinkRole role = neighbourhood.role(from);
        if (role != null) {
            message.accept(new Dispatcher(from, role, nowNanos));
        }
    }

    private final class Dispatcher implements TransferMessage.Visitor {
        private final NodeId from;
        private final LinkRole role;
        private final long nowNanos;

        Dispatcher(NodeId from, LinkRole role, long nowNanos) {
            this.from = from;
            this.role = role;
            this.nowNanos = nowNanos;
        }

        @Override
        public void announce(TransferMessage.Announce message) {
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
            Optional<String> fault = validate(message);
            if (fault.isPresent()) {
                lifecycle.refuse(id, "announced by " + from + fault.get());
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
            if (role == LinkRole.PARENT && !transfer.isKnownTo(from)) {
                lifecycle.sendNames(transfer, from);
            }
            transfer.announcedBy(from, role, message);
            if (wasKnown && message.content().isPresent()) {
                transfer.contentCameLate(from);
            }
        }

        /** Returns the fault of an invalid announcement, as text to append to "announced by NODE"; empty if it is valid. */
        private Optional<String> validate(TransferMessage.Announce message) {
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
            Optional<String> noRoom = transfers.quotaRejection(header);
            if (noRoom.isPresent()) {
                return Optional.of(": " + noRoom.get());
            }
            return header.source().equals(neighbourhood.self)
                    ? Optional.of(" with this node as its source, but this node did not send it")
                    : Optional.empty();
        }

        @Override
        public void limit(TransferMessage.Limit message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                limitReceived(transfer, message.limit());
            }
        }

        @Override
        public void signed(TransferMessage.Signed message) {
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
                lifecycle.limit(transfer, limit, from);
            }
        }

        @Override
        public void accessTold(TransferMessage.AccessTold message) {
            if (role == LinkRole.CHILD) {
                access.report(message.member(), message.rate(), nowNanos);
            }
        }

        @Override
        public void missed(TransferMessage.Missed message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD) {
                lifecycle.askRootAbout(transfer, message.members());
            }
        }

        @Override
        public void plan(TransferMessage.Plan message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                planning.partReceived(transfer, from, message, nowNanos)
                        .ifPresent(reason -> lifecycle.refuse(message.id(), from + " sent an invalid plan: " + reason));
            }
        }

        @Override
        public void routes(TransferMessage.Routes message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                routes.received(transfer, from, message, nowNanos);
            }
        }

        @Override
        public void routeWanted(TransferMessage.RouteWanted message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD) {
                routes.routeRequested(transfer, message.member());
            }
        }

        @Override
        public void recipientsNamed(TransferMessage.RecipientsNamed message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null
                    && role == LinkRole.CHILD
                    && transfer.header.recipients().isSelection()) {
                lifecycle.addRecipientNames(transfer, message.names());
            }
        }

        @Override
        public void progress(TransferMessage.Progress message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                transfer.results.sumReceived(from, message.verifiedBytes());
            }
        }

        @Override
        public void ended(TransferMessage.Ended message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && rejectsEnd(transfer, message)) {
                transfer.announce(from);
            } else {
                lifecycle.end(message, from);
            }
        }

        @Override
        public void recipientsJoined(TransferMessage.RecipientsJoined message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD && transfer.header.isOpen()) {
                lifecycle.onMembersJoined(transfer, message.members());
            }
        }

        @Override
        public void recipientsLeft(TransferMessage.RecipientsLeft message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null && role == LinkRole.CHILD) {
                lifecycle.onMembersLeft(transfer, message.members());
            }
        }

        @Override
        public void claimFetch(TransferMessage.ClaimFetch message) {
            if (role == LinkRole.CHILD) {
                leases.claimed(message, from, nowNanos);
            }
        }

        @Override
        public void fetchGranted(TransferMessage.FetchGranted message) {
            if (role == LinkRole.PARENT) {
                leases.onLeaseGranted(message, nowNanos);
            }
        }

        @Override
        public void fetchProgressed(TransferMessage.FetchProgressed message) {
            if (role == LinkRole.CHILD) {
                leases.onProgressReport(message, nowNanos);
            }
        }

        @Override
        public void leaseOffered(TransferMessage.LeaseOffered message) {
            leases.onLeaseOffered(message, role != LinkRole.PARENT, nowNanos);
        }

        @Override
        public void contentSought(TransferMessage.ContentSought message) {
            leases.cacheLookup.onQuery(message, from, nowNanos);
        }

        @Override
        public void cachesSearched(TransferMessage.CachesSearched message) {
            leases.cacheLookup.onFinalResponse(message, from);
        }

        @Override
        public void contentKept(TransferMessage.ContentKept message) {
            if (role == LinkRole.CHILD) {
                leases.onHolderReport(message, from, nowNanos);
            }
        }

        @Override
        public void slotWanted(TransferMessage.SlotWanted message) {
            if (role == LinkRole.CHILD) {
                slots.bookOrForward(message, nowNanos);
            }
        }

        @Override
        public void slotGranted(TransferMessage.SlotGranted message) {
            if (role == LinkRole.PARENT) {
                slots.acceptOrForward(message);
            }
        }

        @Override
        public void reachability(TransferMessage.Reachability message) {
            if (role == LinkRole.CHILD) {
                access.report(message);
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

        @Override
        public void results(TransferMessage.Results message) {
            TransferRecord transfer = transfers.get(message.id());
            if (transfer != null) {
                transfer.resultsReceived(from, message, nowNanos);
            }
        }
    }
}
