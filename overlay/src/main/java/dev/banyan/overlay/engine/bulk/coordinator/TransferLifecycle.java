package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts, rate-limits and ends transfers on one node. Each change is forwarded to the tree neighbours, and so reaches
 * all members.
 */
final class TransferLifecycle {
    /** The maximum number of sends that wait for room in the quota. Each holds an open file. */
    static final int QUEUED_SENDS_MAX = 256;

    private record Send(TransferHeader header, long limitBitsPerSecond, Optional<InlineContent> content) {}

    private final SequencedMap<TransferId, Send> queued = new LinkedHashMap<>();
    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    private final KnownTransfers transfers;
    private final MemberTracker memberTracker;
    private final AccessReports accessReports;
    private final Consumer<CoordinatorEffect> effects;
    private final InlineBudget inlineBudget;

    TransferLifecycle(
            Neighbourhood neighbourhood,
            CoordinatorSettings settings,
            KnownTransfers transfers,
            MemberTracker memberTracker,
            AccessReports accessReports,
            Consumer<CoordinatorEffect> effects) {
        this.neighbourhood = neighbourhood;
        this.settings = settings;
        this.transfers = transfers;
        this.memberTracker = memberTracker;
        this.accessReports = accessReports;
        this.effects = effects;
        this.inlineBudget = new InlineBudget(settings.inlineBytesPerSecond());
    }

    /** Starts a transfer whose source is this node, queues it until its quota has room, or refuses it. */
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
        if (header.isOpen() && transfers.findSuperseding(header) != null) {
            refuse(header.id(), "another member is already downloading it");
            return;
        }
        Send send = new Send(header, limitBitsPerSecond, content);
        // A small send may pass queued ones, but members would reject an earlier send of its name that follows it.
        Optional<String> reasonToWait = reasonToWait(header)
                .or(() -> queued.values().stream()
                        .filter(earlier -> header.competesWith(earlier.header()))
                        .findFirst()
                        .map(earlier -> "an earlier send of this name is queued ("
                                + earlier.header().id() + ")"));
        if (reasonToWait.isEmpty()) {
            start(send, !header.kind().announcesLength(), nowNanos);
        } else if (header.isOpen()) {
            refuse(header.id(), reasonToWait.get());
        } else if (queued.size() >= QUEUED_SENDS_MAX) {
            refuse(
                    header.id(),
                    reasonToWait.get() + ", and " + QUEUED_SENDS_MAX + " sends are queued; send it again later");
        } else {
            queued.put(header.id(), send);
            effects.accept(new CoordinatorEffect.Queued(header, reasonToWait.get()));
        }
    }

    /** Why the quota has no room for a transfer; empty if it has, or if the transfer takes the place of an active one. */
    private Optional<String> reasonToWait(TransferHeader header) {
        return transfers
                .quotaRejection(header)
                .filter(_ -> transfers.readOnlyView().stream()
                        .noneMatch(other -> header.isOpen()
                                ? header.supersedes(other.header)
                                : other.isSource && header.obsoletes(other.header)));
    }

    /** Starts or refuses the oldest queued send if there is room for it, and returns whether there was. */
    boolean startQueued(long nowNanos) {
        if (queued.isEmpty()
                || reasonToWait(queued.firstEntry().getValue().header()).isPresent()) {
            return false;
        }
        start(queued.pollFirstEntry().getValue(), true, nowNanos);
        return true;
    }

    /** Sets the rate limit with which a queued send will start. Returns false if the send is not queued. */
    boolean limitQueued(TransferId id, long bitsPerSecond) {
        return queued.computeIfPresent(id, (_, send) -> new Send(send.header(), bitsPerSecond, send.content())) != null;
    }

    /** Removes a send from the queue. Returns false if it is not queued. */
    boolean removeQueued(TransferId id) {
        return queued.remove(id) != null;
    }

    /**
     * Announces a send, or refuses it if a later one has superseded it.
     *
     * @param hasWaited whether another send may have started and ended since this one got its timestamp, as can happen
     *     to a queued send, and to piped input before its first chunk
     */
    private void start(Send send, boolean hasWaited, long nowNanos) {
        TransferHeader header = send.header();
        Optional<TransferHeader> later = transfers.readOnlyView().stream()
                .map(transfer -> transfer.header)
                .filter(other -> other.obsoletes(header) || header.isOvertakenBy(other))
                .findFirst()
                .or(() -> hasWaited ? transfers.endedLaterThan(header) : Optional.empty());
        if (later.isPresent()) {
            refuse(header.id(), supersededBy(later.get()));
            return;
        }
        if (hasWaited && transfers.mayHaveForgottenLaterThan(header)) {
            refuse(header.id(), "a later file of this name may have been sent while this one waited; send it again");
            return;
        }
        boolean sparesEarlier = canSpareEarlier(header);
        endSuperseded(header, sparesEarlier);
        withdrawObsoletedBy(header, sparesEarlier, nowNanos);
        TransferLimit limit = TransferLimit.first(send.limitBitsPerSecond());
        TransferRecord transfer =
                begin(header, Optional.empty(), limit, send.content(), Optional.empty(), sparesEarlier, nowNanos);
        memberTracker.expectRecentMembers(transfer, nowNanos);
    }

    /**
     * Whether the new transfer can <em>spare</em> earlier ones: let them continue for the recipients that it omits. It
     * can if it omits recipients of at least one active transfer of the same name, and was sent after every such
     * transfer.
     */
    private boolean canSpareEarlier(TransferHeader header) {
        List<TransferHeader> wider = transfers.readOnlyView().stream()
                .map(transfer -> transfer.header)
                .filter(other -> header.competesWith(other) && header.omitsRecipientsOf(other))
                .toList();
        return !wider.isEmpty() && wider.stream().allMatch(header::wasSentAfter);
    }

    /**
     * Whether an earlier transfer that {@code later} spares is still active. {@code later} must then stay on offer too.
     * Otherwise a recipient that has lost its state would learn only of the earlier transfer, and overwrite the newer
     * file.
     */
    boolean sparesActive(TransferRecord later) {
        return later.sparesEarlier
                && transfers.readOnlyView().stream()
                        .map(transfer -> transfer.header)
                        .anyMatch(other -> later.header.competesWith(other)
                                && later.header.wasSentAfter(other)
                                && later.header.omitsRecipientsOf(other));
    }

    /**
     * Whether the transfer is a rollback whose recipients may still be obtaining its version from other members (a supply). The
     * rollback has no content, and so shows no progress of its own during the supply.
     */
    boolean awaitsSupply(TransferRecord transfer) {
        TransferHeader header = transfer.header;
        return header.kind().isDirectory()
                && header.fileBytes() == 0
                && !header.kind().isSupply()
                && transfer.results.hasUnsettled()
                && transfers.readOnlyView().stream()
                        .anyMatch(other -> other.header.kind().isSupply()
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
    void freeQuota(long nowNanos) {
        for (KnownTransfers.Quota quota : transfers.quotas()) {
            freeQuota(quota, nowNanos);
        }
    }

    private void freeQuota(KnownTransfers.Quota quota, long nowNanos) {
        int quotaMax = quota.max();
        int activeCount = transfers.count(quota);
        int offersMax = (quotaMax + 1) / 2;
        if (activeCount <= offersMax) {
            return;
        }
        // How many of the oldest transfers are candidates: the excess over offersMax, and more once the quota is 3/4
        // full. At a full quota all transfers are candidates, because the oldest ones may all still be running.
        int oldestCount = activeCount - offersMax + Math.max(0, 2 * activeCount - 3 * quotaMax / 2);
        for (TransferRecord transfer : transfers.oldestFirst(quota)) {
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
    void withdrawObsoletedBy(TransferHeader newer, boolean sparesEarlier, long nowNanos) {

        for (TransferRecord transfer : List.copyOf(transfers.readOnlyView())) {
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
                transfer.markPartlyReplaced(nowNanos);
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
            effects.accept(new CoordinatorEffect.SetSendLimit(header.id(), limit.bitsPerSecond()));
        }
        Optional<InlineContent> inlined = content.filter(c -> inlineBudget.tryAcquire(nowNanos, c.length()));
        for (NodeId peer : neighbourhood.peers()) {
            boolean hasContent = learntFrom.isPresent() && learntFrom.get().equals(peer);
            transfer.announce(peer, hasContent ? Optional.empty() : inlined);
        }
        accessReports.reportOwnRates(nowNanos);
        memberTracker.transferBegan(transfer);
        return transfer;
    }

    /** Joins a download as a recipient, because a local client wants the content or the root has chosen this node. */
    void joinDownload(TransferRecord transfer) {
        transfer.becomeRecipient();
        startLate(transfer, transfer.header);
        onMembersJoined(transfer, List.of(neighbourhood.self));
    }

    /**
     * Starts the transfer here because the root has chosen this node, a non-recipient, as a relay. If the transfer is a
     * download, the node joins like any recipient and caches the content, since its own clients might request it later.
     */
    void joinAsRelay(TransferRecord transfer) {
        if (transfer.header.isOpen()) {
            joinDownload(transfer);
        } else {
            transfer.takesPart = true;
            startLate(transfer, transfer.header);
        }
    }

    /** Joins a transfer to a selection, because the root has told this node that it is one of the recipients. */
    void joinAsSelectedRecipient(TransferRecord transfer) {
        if (transfer.header.isOpen()) {
            joinDownload(transfer);
        } else {
            transfer.becomeRecipient();
            startLate(
                    transfer,
                    transfer.header.withRecipients(transfer.header.recipients().plus(neighbourhood.self.name())));
        }
    }

    /** Records names of a selection's recipients, as sent by a child, and forwards the new ones toward the root. */
    void addRecipientNames(TransferRecord transfer, List<String> names) {
        int namesMax =
                Math.min(settings.membersMax(), transfer.header.recipients().size());
        List<String> added = names.stream()
                .filter(name -> transfer.selectedNames.size() < namesMax && transfer.selectedNames.add(name))
                .toList();
        if (!added.isEmpty()) {
            neighbourhood.sendToParent(new TransferMessage.RecipientsNamed(transfer.header.id(), added));
            if (transfer.knowsRecipients()) {
                memberTracker.transferBegan(transfer);
            }
        }
    }

    /** Sends the recipient names of a selection to a parent that already knows the transfer. */
    void sendNames(TransferRecord transfer, NodeId parent) {
        inBatches(
                transfer.selectedNames,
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
            effects.accept(new CoordinatorEffect.SetSendLimit(transfer.header.id(), transfer.limit.bitsPerSecond()));
        }
    }

    /** Records members that have joined a download, and forwards the new ones toward the root. */
    void onMembersJoined(TransferRecord transfer, List<NodeId> recipients) {
        List<NodeId> added = recipients.stream()
                .filter(recipient ->
                        transfer.joinedMembers.size() < settings.membersMax() && transfer.joinedMembers.add(recipient))
                .toList();
        if (!added.isEmpty()) {
            memberTracker.recipientsJoined(transfer, added);
            neighbourhood.sendToParent(new TransferMessage.RecipientsJoined(transfer.header.id(), added));
        }
    }

    /**
     * Leaves a download whose content this node has evicted or failed to store. If this node is the source, it
     * withdraws the offer instead.
     */
    void leaveDownload(TransferRecord transfer) {
        if (transfer.isSource) {
            withdraw(transfer, "evicted from the cache of its source");
        } else if (transfer.takesPart) {
            transfer.stopAfterEviction();
            effects.accept(
                    new CoordinatorEffect.End(transfer.header.id(), "not stored in the cache of this node", false));
            onMembersLeft(transfer, List.of(neighbourhood.self));
        }
    }

    /** Records members that have left a download, and notifies the root. */
    void onMembersLeft(TransferRecord transfer, List<NodeId> recipients) {
        List<NodeId> removed =
                recipients.stream().filter(transfer.joinedMembers::remove).toList();
        removed.forEach(member -> memberTracker.holders.remove(transfer, member));
        if (!removed.isEmpty()) {
            transfer.schedule.rosterChanged();
            neighbourhood.sendToParent(new TransferMessage.RecipientsLeft(transfer.header.id(), removed));
        }
    }

    /** Tells a new parent which members in this node's subtree have joined the download. */
    void sendJoined(TransferRecord transfer, NodeId parent) {
        inBatches(
                transfer.joinedMembers,
                members -> neighbourhood.send(
                        parent, new TransferMessage.RecipientsJoined(transfer.header.id(), members)));
    }

    /**
     * Ends the transfers that a new one supersedes, such as earlier transfers of the same name from the same source,
     * unless the new one spares them. If they continued, they would interfere with the new transfer or overwrite its
     * file. Their partial copies are kept if the new transfer can resume them. Every member ends these transfers itself
     * when it receives the new announcement, so normally no message about their end is sent.
     */
    void endSuperseded(TransferHeader header, boolean sparesEarlier) {
        for (TransferRecord transfer : List.copyOf(transfers.readOnlyView())) {
            if (header.supersedes(transfer.header) && !(sparesEarlier && header.omitsRecipientsOf(transfer.header))) {
                String reason = header.isOpen()
                        ? "another member took over the download"
                        : "superseded by a newer " + header.fileName();
                TransferMessage.Ended message = new TransferMessage.Ended(transfer.header.id(), reason, false);
                transfers.end(message);
                boolean isSelection = header.recipients().isSelection();
                if (transfer.isSource
                        && !header.isOpen()
                        && (isSelection || transfer.header.recipients().isSelection())) {
                    // The announcement of a selection lists no names, so only the source knows that the two transfers
                    // share recipients. It must notify the other members.
                    neighbourhood.flood(message, null);
                }
                // The partial copy can be resumed only if this node receives the new transfer, and the keys match.
                boolean receivesNewTransfer =
                        header.isOpen() || (!transfer.isSource && (isSelection || header.involves(neighbourhood.self)));
                boolean resumes =
                        receivesNewTransfer && header.partialCopyKey().equals(transfer.header.partialCopyKey());
                emitEnd(transfer, reason, resumes, Optional.empty());
            }
        }
    }

    /**
     * Records and relays a new signature of the transfer. Signatures are not verified here, so a new one is added to
     * the earlier ones: an invalid signature must not displace the valid one.
     */
    void addSignature(TransferRecord transfer, TransferSignature signature, @Nullable NodeId sender) {
        if (transfer.signatures.size() < TransferSignature.PER_TRANSFER_MAX
                && !transfer.signatures.contains(signature)) {
            transfer.signatures.add(0, signature);
            neighbourhood.flood(new TransferMessage.Signed(transfer.header.id(), signature), sender);
            emitSignatures(transfer);
        }
    }

    private void emitSignatures(TransferRecord transfer) {
        if (transfer.takesPart && !transfer.isSource) {
            transfer.signatures.forEach(signature ->
                    effects.accept(new CoordinatorEffect.VerifySignature(transfer.header.id(), signature)));
        }
    }

    /** Applies a newer rate limit and forwards it. */
    void applyRateLimit(TransferRecord transfer, TransferLimit limit, @Nullable NodeId sender) {
        transfer.limit = limit;
        if (transfer.takesPart) {
            effects.accept(new CoordinatorEffect.SetSendLimit(transfer.header.id(), limit.bitsPerSecond()));
        }
        neighbourhood.flood(new TransferMessage.Limit(transfer.header.id(), limit), sender);
    }

    /** Asks the root for the state of members from which the source has received no report for a long time. */
    void askRootAbout(TransferRecord transfer, List<NodeId> members) {
        if (!memberTracker.checkSilentMembers(transfer, members)) {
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
            // If another member has ended this node's download, that member has taken it over. The partial copy
            // is kept, so that this node's clients can continue to wait for the content.
            boolean isTakenOver = sender != null && transfer.isSource && transfer.header.isOpen();
            emitEnd(transfer, message.reason(), message.sourceGone() || isTakenOver, message.cause());
        }
        neighbourhood.flood(message, sender);
    }

    private void emitEnd(TransferRecord transfer, String reason, boolean keepPartialCopy, Optional<String> cause) {
        if (transfer.takesPart) {
            effects.accept(new CoordinatorEffect.End(transfer.header.id(), reason, keepPartialCopy, cause));
        }
    }

    void refuse(TransferId id, String reason) {
        effects.accept(new CoordinatorEffect.Refused(id, reason));
    }
}
