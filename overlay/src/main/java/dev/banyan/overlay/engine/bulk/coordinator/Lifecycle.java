package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts, limits and ends transfers on one node. Each change is forwarded to the tree neighbours, and so reaches all members. */
final class Lifecycle {
    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    private final KnownTransfers transfers;
    private final MemberTracker roster;
    private final AccessReports access;
    private final Consumer<CoordinatorEffect> effects;
    private final InlineBudget inline;

    Lifecycle(
            Neighbourhood neighbourhood,
            CoordinatorSettings settings,
            KnownTransfers transfers,
            MemberTracker roster,
            AccessReports access,
            Consumer<CoordinatorEffect> effects) {
        this.neighbourhood = neighbourhood;
        this.settings = settings;
        this.transfers = transfers;
        this.roster = roster;
        this.access = access;
        this.effects = effects;
        this.inline = new InlineBudget(settings.inlineBytesPerSecond());
    }

    /** Starts a transfer whose source is this node, or refuses it. */
    void send(TransferHeader header, long limitBitsPerSecond, Optional<InlineContent> content, long nowNanos) {
        if (!header.source().equals(neighbourhood.self)) {
            refuse(
                    header.id(),
                    "only its source " + header.source() + " can send it, but this node is " + neighbourhood.self);
            return;
        }
        if (transfers.get(header.id()) != null || transfers.endMessage(header.id()) != null) {
            refuse(header.id(), "it was already started");
            return;
        }
        if (header.isOpen() && transfers.newerThan(header) != null) {
            refuse(header.id(), "another member is already downloading it");
            return;
        }
        Optional<TransferHeader> later = transfers.view().stream()
                .map(transfer -> transfer.header)
                .filter(other -> other.obsoletes(header) || header.isOvertakenBy(other))
                .findFirst()
                .or(() -> transfers.endedLaterThan(header));
        if (later.isPresent()) {
            refuse(header.id(), supersededBy(later.get()));
            return;
        }
        if (transfers.mayHaveForgottenLaterThan(header)) {
            refuse(
                    header.id(),
                    "a later file of this name may have been sent while this node waited for the input; send it again");
            return;
        }
        boolean sparesEarlier = canSpareEarlier(header);
        endSuperseded(header, sparesEarlier);
        withdrawFor(header, sparesEarlier, nowNanos);
        Optional<String> noRoom = transfers.noRoom(header);
        if (noRoom.isPresent()) {
            refuse(header.id(), noRoom.get());
        } else {
            TransferLimit limit = TransferLimit.first(limitBitsPerSecond);
            TransferRecord transfer =
                    begin(header, Optional.empty(), limit, content, Optional.empty(), sparesEarlier, nowNanos);
            roster.expectRecentMembers(transfer, nowNanos);
        }
    }

    /**
     * Whether the new transfer can <em>spare</em> earlier ones: let them continue for the recipients that it omits. This requires that it
     * omits recipients of some active transfers of the same name, and has a later timestamp than all of those transfers.
     */
    private boolean canSpareEarlier(TransferHeader header) {
        List<TransferHeader> wider = transfers.view().stream()
                .map(transfer -> transfer.header)
                .filter(other -> header.competesWith(other) && header.omitsRecipientsOf(other))
                .toList();
        return !wider.isEmpty() && wider.stream().allMatch(header::follows);
    }

    /**
     * Whether an earlier transfer that {@code later} spares is still active. {@code later} must then stay on offer too.
     * Otherwise a recipient that has lost its state would learn only of the earlier transfer, and overwrite the newer
     * file.
     */
    boolean sparesActive(TransferRecord later) {
        return later.sparesEarlier
                && transfers.view().stream()
                        .map(transfer -> transfer.header)
                        .anyMatch(other -> later.header.competesWith(other)
                                && later.header.follows(other)
                                && later.header.omitsRecipientsOf(other));
    }

    /**
     * Whether the transfer is a rollback whose recipients may still be obtaining its version from other members (a supply). The
     * rollback has no content, and so shows no progress of its own.
     */
    boolean awaitsSupply(TransferRecord transfer) {
        TransferHeader header = transfer.header;
        return header.kind().isDirectory()
                && header.fileBytes() == 0
                && !header.kind().isRequestedCopy()
                && transfer.results.hasOpen()
                && transfers.view().stream()
                        .anyMatch(other -> other.header.kind().isRequestedCopy()
                                && versionOf(other.header).equals(versionOf(header)));
    }

    private static String versionOf(TransferHeader header) {
        return TransferKind.Directory.of(header).directory().version();
    }

    /**
     * Withdraws finished transfers that are only offered to late members, so that half of each quota stays free for new
     * transfers.
     *
     * <p>A quota counts the transfers of all sources, but only the source of an offer can withdraw it (or the root, if
     * the source is gone). Each node therefore sorts the transfers in roughly the same order, oldest first, and
     * withdraws its own offers if they are among the oldest. The fuller the quota is, the more transfers count as the
     * oldest.
     */
    void makeRoom(long nowNanos) {
        for (KnownTransfers.Quota quota : transfers.quotas()) {
            makeRoom(quota, nowNanos);
        }
    }

    private void makeRoom(KnownTransfers.Quota quota, long nowNanos) {
        int most = quota.max();
        int known = transfers.count(quota);
        int offersMax = (most + 1) / 2;
        if (known <= offersMax) {
            return;
        }
        // The number of oldest transfers that may be withdrawn. This number includes all transfers when the quota is
        // exhausted, because the oldest ones may all still be running.
        int oldestCount = known - offersMax + Math.max(0, 2 * known - 3 * most / 2);
        for (TransferRecord transfer : transfers.inWithdrawalOrder(quota)) {
            if (oldestCount > 0
                    && transfers.count(quota) > offersMax
                    && transfer.isOnlyOnOffer()
                    && !transfer.isFinishingWithoutSource(nowNanos)
                    && !sparesActive(transfer)) {
                withdraw(
                        transfer,
                        "no longer offered to late members: more than " + offersMax + " transfers are active (half of "
                                + quota.name() + ")");
            }
            oldestCount--;
        }
    }

    /**
     * Withdraws the transfers that a newer transfer of the same name makes obsolete. There are two cases. A finished
     * transfer that is still on offer is withdrawn unless it is spared, because it could reach a late member after the
     * newer file. A transfer sent by this node is withdrawn if the newer one addresses all its recipients, because
     * those recipients would now reject the older file.
     */
    void withdrawFor(TransferHeader newer, boolean sparesEarlier, long nowNanos) {

        for (TransferRecord transfer : List.copyOf(transfers.view())) {
            TransferHeader header = transfer.header;
            boolean competes = !header.id().equals(newer.id())
                    && header.competesWith(newer)
                    && !header.stamp().isAfter(newer.stamp());
            boolean isSpared = competes && sparesEarlier && newer.omitsRecipientsOf(header);
            if (competes && !isSpared && transfer.isOnlyOnOffer()) {
                withdraw(
                        transfer,
                        "superseded by a newer " + newer.fileName() + " from "
                                + newer.source().name());
            } else if (transfer.isSource && newer.obsoletes(header)) {
                withdraw(transfer, supersededBy(newer));
            } else if (transfer.isSource && isSpared) {
                transfer.spared(nowNanos);
            }
        }
    }

    private static String supersededBy(TransferHeader later) {
        return "superseded by a later " + (later.kind().isDirectory() ? "release or rollback" : "send") + " ("
                + later.id() + ")";
    }

    /**
     * Ends a transfer, either at its source or at the root on behalf of a source that seems to be gone. In the second
     * case, the source can restart the transfer if it returns.
     */
    private void withdraw(TransferRecord transfer, String reason) {
        end(new TransferMessage.Ended(transfer.header.id(), reason, !transfer.isSource), null);
    }

    /**
     * Registers a new transfer and announces it to all neighbours. Also starts it locally if this node takes part.
     *
     * @param learntFrom the neighbour that announced the transfer; empty at the source
     * @param trace the context for distributed tracing that the neighbour has sent
     */
    TransferRecord begin(
            TransferHeader header,
            Optional<NodeId> learntFrom,
            TransferLimit limit,
            Optional<InlineContent> content,
            Optional<String> trace,
            boolean sparesEarlier,
            long nowNanos) {
        TransferRecord transfer = transfers.add(header, limit);
        transfer.trace = trace;
        transfer.sparesEarlier = sparesEarlier;
        if (transfer.takesPart) {
            effects.accept(new CoordinatorEffect.Start(header, learntFrom, content, trace));
        }
        if (transfer.takesPart && limit.bitsPerSecond() > 0) {
            effects.accept(new CoordinatorEffect.Limited(header.id(), limit.bitsPerSecond()));
        }
        Optional<InlineContent> inlined = content.filter(c -> inline.take(nowNanos, c.length()));
        for (NodeId peer : neighbourhood.peers()) {
            boolean hasContent = learntFrom.isPresent() && learntFrom.get().equals(peer);
            transfer.announce(peer, hasContent ? Optional.empty() : inlined);
        }
        access.reportOwnRates(nowNanos);
        roster.begun(transfer);
        return transfer;
    }

    /** Joins a shared download, because a client of this node has requested the content. */
    void joinDownload(TransferRecord transfer) {
        transfer.becomeRecipient();
        startLate(transfer, transfer.header);
        joined(transfer, List.of(neighbourhood.self));
    }

    /**
     * Starts the transfer here because the root has chosen this node, a non-recipient, as a relay. If the transfer is a shared
     * download, the node joins like any recipient and caches the content, since its own clients may request it later.
     */
    void relay(TransferRecord transfer) {
        if (transfer.header.isOpen()) {
            joinDownload(transfer);
        } else {
            transfer.takesPart = true;
            startLate(transfer, transfer.header);
        }
    }

    /** Joins a transfer whose recipients are too many to list in its announcement (a selection), because the root has named this node. */
    void select(TransferRecord transfer) {
        if (transfer.header.isOpen()) {
            joinDownload(transfer);
        } else {
            transfer.becomeRecipient();
            startLate(transfer, transfer.header.to(transfer.header.recipients().plus(neighbourhood.self.name())));
        }
    }

    /** Records recipient names of a selection that a child has sent, and forwards the new ones toward the root. */
    void named(TransferRecord transfer, List<String> names) {
        int most = Math.min(settings.membersMax(), transfer.header.recipients().size());
        List<String> added = names.stream()
                .filter(name -> transfer.selected.size() < most && transfer.selected.add(name))
                .toList();
        if (!added.isEmpty()) {
            neighbourhood.sendToParent(new TransferMessage.RecipientsNamed(transfer.header.id(), added));
            if (transfer.knowsRecipients()) {
                roster.begun(transfer);
            }
        }
    }

    /** Sends the recipient names of a selection to a parent that already knows the transfer. */
    void sendNames(TransferRecord transfer, NodeId parent) {
        inBatches(
                transfer.selected,
                names -> neighbourhood.send(parent, new TransferMessage.RecipientsNamed(transfer.header.id(), names)));
    }

    private <T> void inBatches(Collection<T> items, Consumer<List<T>> consumer) {
        List<T> all = List.copyOf(items);
        for (int from = 0; from < all.size(); from += settings.resultsPerMessage()) {
            consumer.accept(all.subList(from, Math.min(all.size(), from + settings.resultsPerMessage())));
        }
    }

    private void startLate(TransferRecord transfer, TransferHeader header) {
        NodeId learntFrom = transfer.towardsSource().orElse(transfer.header.source());
        effects.accept(new CoordinatorEffect.Start(header, Optional.of(learntFrom), Optional.empty(), transfer.trace));
        emitSignatures(transfer);
        if (transfer.limit.bitsPerSecond() > 0) {
            effects.accept(new CoordinatorEffect.Limited(transfer.header.id(), transfer.limit.bitsPerSecond()));
        }
    }

    /** Records members that have joined a shared download, and forwards the new ones toward the root. */
    void joined(TransferRecord transfer, List<NodeId> recipients) {
        List<NodeId> added = recipients.stream()
                .filter(recipient -> transfer.joined.size() < settings.membersMax() && transfer.joined.add(recipient))
                .toList();
        if (!added.isEmpty()) {
            roster.joined(transfer, added);
            neighbourhood.sendToParent(new TransferMessage.RecipientsJoined(transfer.header.id(), added));
        }
    }

    /**
     * Leaves a download whose content this node has evicted or failed to store. If this node is the source, it
     * withdraws the offer instead.
     */
    void release(TransferRecord transfer) {
        if (transfer.isSource) {
            withdraw(transfer, "evicted from the cache of its source");
        } else if (transfer.takesPart) {
            transfer.release();
            effects.accept(
                    new CoordinatorEffect.End(transfer.header.id(), "evicted from the cache of this node", false));
            left(transfer, List.of(neighbourhood.self));
        }
    }

    /** Records members that have left a shared download, and notifies the root. */
    void left(TransferRecord transfer, List<NodeId> recipients) {
        List<NodeId> removed =
                recipients.stream().filter(transfer.joined::remove).toList();
        removed.forEach(member -> roster.holders.remove(transfer, member));
        if (!removed.isEmpty()) {
            transfer.schedule.rosterChanged();
            neighbourhood.sendToParent(new TransferMessage.RecipientsLeft(transfer.header.id(), removed));
        }
    }

    /** Notifies a new parent of the members in this node's subtree that have joined the shared download. */
    void sendJoined(TransferRecord transfer, NodeId parent) {
        inBatches(
                transfer.joined,
                members -> neighbourhood.send(
                        parent, new TransferMessage.RecipientsJoined(transfer.header.id(), members)));
    }

    /**
     * Ends the transfers that a new one supersedes, such as earlier transfers of the same name from the same source,
     * unless the new one spares them. They would interfere with the new transfer or overwrite its file. Their partial
     * copies are kept if the new transfer can resume them. Every member ends these transfers itself when it receives
     * the new announcement, so normally no message about their end is sent.
     */
    void endSuperseded(TransferHeader header, boolean sparesEarlier) {
        for (TransferRecord transfer : List.copyOf(transfers.view())) {
            if (header.supersedes(transfer.header) && !(sparesEarlier && header.omitsRecipientsOf(transfer.header))) {
                String reason = header.isOpen()
                        ? "another member took over the download"
                        : "superseded by a newer " + header.fileName();
                TransferMessage.Ended message = new TransferMessage.Ended(transfer.header.id(), reason, false);
                transfers.end(message);
                boolean selects = header.recipients().isSelection();
                if (transfer.isSource
                        && !header.isOpen()
                        && (selects || transfer.header.recipients().isSelection())) {
                    // The announcement of a selection lists no names, so only the source knows that the two transfers
                    // share recipients. It must notify the other members.
                    neighbourhood.flood(message, null);
                }
                // The partial copy can be resumed only if this node receives the new transfer, and the keys match.
                boolean isTaken =
                        header.isOpen() || (!transfer.isSource && (selects || header.involves(neighbourhood.self)));
                boolean resumes = isTaken && header.fileKey().equals(transfer.header.fileKey());
                ended(transfer, reason, resumes, Optional.empty());
            }
        }
    }

    /**
     * Records and relays a new signature of the transfer. Signatures are not verified here, so a new one is added to
     * the earlier ones: an invalid signature must not displace the valid one.
     */
    void signed(TransferRecord transfer, TransferSignature signature, @Nullable NodeId sender) {
        if (transfer.signatures.size() < TransferSignature.PER_TRANSFER_MAX
                && !transfer.signatures.contains(signature)) {
            transfer.signatures.add(0, signature);
            neighbourhood.flood(new TransferMessage.Signed(transfer.header.id(), signature), sender);
            emitSignatures(transfer);
        }
    }

    private void emitSignatures(TransferRecord transfer) {
        if (transfer.takesPart && !transfer.isSource) {
            transfer.signatures.forEach(
                    signature -> effects.accept(new CoordinatorEffect.Signed(transfer.header.id(), signature)));
        }
    }

    /** Applies a newer rate limit and forwards it. */
    void limit(TransferRecord transfer, TransferLimit limit, @Nullable NodeId sender) {
        transfer.limit = limit;
        if (transfer.takesPart) {
            effects.accept(new CoordinatorEffect.Limited(transfer.header.id(), limit.bitsPerSecond()));
        }
        neighbourhood.flood(new TransferMessage.Limit(transfer.header.id(), limit), sender);
    }

    /** Asks the root for the state of members from which the source has received no report for a long time. */
    void missed(TransferRecord transfer, List<NodeId> members) {
        if (!roster.missed(transfer, members)) {
            neighbourhood.sendToParent(new TransferMessage.Missed(transfer.header.id(), members));
        }
    }

    /**
     * Ends a transfer and forwards the message. If the transfer has already ended, the message is ignored, with one
     * exception. An end that was caused only by the loss of the source is provisional, and an end for any other reason
     * replaces it.
     */
    void end(TransferMessage.Ended message, @Nullable NodeId sender) {
        TransferMessage.Ended before = transfers.endMessage(message.id());
        if (before != null && (!before.sourceGone() || message.sourceGone())) {
            return;
        }
        TransferRecord transfer = transfers.end(message);
        if (transfer != null) {
            // If another member has ended this node's shared download, that member has taken it over. The partial copy
            // is kept, so that this node's clients can continue to wait for the content.
            boolean isTakenOver = sender != null && transfer.isSource && transfer.header.isOpen();
            ended(transfer, message.reason(), message.sourceGone() || isTakenOver, message.cause());
        }
        neighbourhood.flood(message, sender);
    }

    private void ended(TransferRecord transfer, String reason, boolean mayReturn, Optional<String> cause) {
        if (transfer.takesPart) {
            effects.accept(new CoordinatorEffect.End(transfer.header.id(), reason, mayReturn, cause));
        }
    }

    void refuse(TransferId id, String reason) {
        effects.accept(new CoordinatorEffect.Refused(id, reason));
    }
}
