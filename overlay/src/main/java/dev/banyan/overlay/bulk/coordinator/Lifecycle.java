package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.bulk.transfer.TransferKind;
import dev.banyan.overlay.bulk.transfer.TransferSignature;
import dev.banyan.tree.protocol.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How transfers begin, are limited and end at one node. Word of each of these goes on to its tree neighbours, and so to all. */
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

    /** The application has a file for the group. */
    void send(TransferHeader header, long limitBitsPerSecond, Optional<InlineContent> content, long nowNanos) {
        if (!header.source().equals(neighbourhood.self)) {
            refuse(
                    header.id(),
                    "only its source " + header.source() + " can send it, but this node is " + neighbourhood.self);
            return;
        }
        if (transfers.get(header.id()) != null || transfers.lastWord(header.id()) != null) {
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
            TransferLimit limit = TransferLimit.first(header.kind().sentMillis(), limitBitsPerSecond);
            TransferRecord transfer =
                    begin(header, Optional.empty(), limit, content, Optional.empty(), sparesEarlier, nowNanos);
            roster.expectRecentMembers(transfer, nowNanos);
        }
    }

    /** Whether the transfer replaces others on only some of their recipients, and those can tell that it is the later one. */
    private boolean canSpareEarlier(TransferHeader header) {
        List<TransferHeader> wider = transfers.view().stream()
                .map(transfer -> transfer.header)
                .filter(other -> header.competesWith(other) && header.omitsRecipientsOf(other))
                .toList();
        return !wider.isEmpty() && wider.stream().allMatch(header::follows);
    }

    /**
     * Whether an earlier transfer that this one spares is still active. This one must then stay on offer too, or a recipient that has lost its
     * state would hear only of the earlier one, and replace the newer file.
     */
    boolean sparesActive(TransferRecord later) {
        return later.sparesEarlier
                && transfers.view().stream()
                        .map(transfer -> transfer.header)
                        .anyMatch(other -> later.header.competesWith(other)
                                && later.header.follows(other)
                                && later.header.omitsRecipientsOf(other));
    }

    /** Whether this is a rollback whose recipients may be downloading its version. It has no content, and so shows no progress of its own. */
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

    /** A member of an earlier release has ended the transfers that this one spares, so all members do. */
    void stopSparing(TransferRecord transfer, long nowNanos) {
        transfer.sparesEarlier = false;
        neighbourhood.peers().forEach(transfer::announce);
        endSuperseded(transfer.header, false);
        withdrawFor(transfer.header, false, nowNanos);
    }

    /**
     * What all have and is only still on offer to late members leaves half of the places to what is new, since no other source could make
     * room for its own. All sources see the transfers in about one order, and only those in front go: the more, the fewer places are left.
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
        // When the quota is exhausted, any offer may go, because those in front may all still be running.
        int front = known - offersMax + Math.max(0, 2 * known - 3 * most / 2);
        for (TransferRecord transfer : transfers.inWithdrawalOrder(quota)) {
            if (front > 0
                    && transfers.count(quota) > offersMax
                    && transfer.isOnlyOnOffer()
                    && !transfer.isFinishingWithoutSource(nowNanos)
                    && !sparesActive(transfer)) {
                withdraw(
                        transfer,
                        "no longer offered to late members: more than " + offersMax + " transfers are active (half of "
                                + quota.name() + ")");
            }
            front--;
        }
    }

    /**
     * Ends the transfers that another one of the same name makes obsolete: a file, release or rollback of this node that all its recipients would
     * reject, and an offer, which could reach late members after the newer file.
     *
     * @param sparesEarlier as {@link TransferRecord#sparesEarlier}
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
            } else if (transfer.isSource && (newer.obsoletes(header) || (competes && isPresumedLater(newer, header)))) {
                withdraw(transfer, supersededBy(newer));
            } else if (transfer.isSource && isSpared) {
                transfer.spared(nowNanos);
            }
        }
    }

    /**
     * Whether a transfer without a clock reading obsoletes a running one of this node. This node knew all earlier transfers when it took its
     * own reading, so the other is later or concurrent. If both continued, members could commit them in different orders, and both would succeed.
     */
    private static boolean isPresumedLater(TransferHeader heard, TransferHeader own) {
        return !heard.stamp().isKnown()
                && own.stamp().isKnown()
                && heard.kind().isDirectory() == own.kind().isDirectory()
                && heard.recipients().includeAll(own.recipients());
    }

    private static String supersededBy(TransferHeader later) {
        return "superseded by a later " + (later.kind().isDirectory() ? "release or rollback" : "send") + " ("
                + later.id() + ")";
    }

    /** A source that only seemed gone may still revive what the root withdraws. */
    private void withdraw(TransferRecord transfer, String reason) {
        end(new TransferMessage.Ended(transfer.header.id(), reason, !transfer.isSource), null);
    }

    /**
     * This node takes part in a transfer from now on, or passes on what is said of it.
     *
     * @param learntFrom the neighbour who announced it; empty at the source
     * @param trace that neighbour's part in the trace of the transfer
     * @param sparesEarlier as {@link TransferRecord#sparesEarlier}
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
        Optional<InlineContent> told = content.filter(c -> inline.take(nowNanos, c.length()));
        for (NodeId peer : neighbourhood.peers()) {
            boolean has = learntFrom.isPresent() && learntFrom.get().equals(peer);
            transfer.announce(peer, has ? Optional.empty() : told);
        }
        access.tellOwn(nowNanos);
        roster.begun(transfer);
        return transfer;
    }

    /** A client of this node wants fetched content: takes part from now on. */
    void take(TransferRecord transfer) {
        transfer.take();
        startLate(transfer, transfer.header);
        joined(transfer, List.of(neighbourhood.self));
    }

    /** The plan makes this node an extra relay. It caches fetched content like any recipient, since its own clients may want that later. */
    void relay(TransferRecord transfer) {
        if (transfer.header.isOpen()) {
            take(transfer);
        } else {
            transfer.takesPart = true;
            startLate(transfer, transfer.header);
        }
    }

    /** The root says that this node is a recipient of a selection. */
    void select(TransferRecord transfer) {
        if (transfer.header.isOpen()) {
            take(transfer);
        } else {
            transfer.take();
            startLate(transfer, transfer.header.to(transfer.header.recipients().plus(neighbourhood.self.name())));
        }
    }

    /** Names of a selection have come from below: the root is to know those that are news. */
    void named(TransferRecord transfer, List<String> names) {
        int most = Math.min(settings.membersMax(), transfer.header.recipients().size());
        List<String> news = names.stream()
                .filter(name -> transfer.selected.size() < most && transfer.selected.add(name))
                .toList();
        if (!news.isEmpty()) {
            neighbourhood.tellParent(new TransferMessage.RecipientsNamed(transfer.header.id(), news));
            if (transfer.knowsRecipients()) {
                roster.begun(transfer);
            }
        }
    }

    /** Tells a parent that knows the transfer the names of its selection. */
    void tellNames(TransferRecord transfer, NodeId parent) {
        inBatches(
                transfer.selected,
                names -> neighbourhood.tell(parent, new TransferMessage.RecipientsNamed(transfer.header.id(), names)));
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
        tellSignature(transfer);
        if (transfer.limit.bitsPerSecond() > 0) {
            effects.accept(new CoordinatorEffect.Limited(transfer.header.id(), transfer.limit.bitsPerSecond()));
        }
    }

    /** Members have asked for fetched content: the root is to know of those that are news. */
    void joined(TransferRecord transfer, List<NodeId> recipients) {
        List<NodeId> news = recipients.stream()
                .filter(recipient -> transfer.joined.size() < settings.membersMax() && transfer.joined.add(recipient))
                .toList();
        if (!news.isEmpty()) {
            roster.joined(transfer, news);
            neighbourhood.tellParent(new TransferMessage.RecipientsJoined(transfer.header.id(), news));
        }
    }

    /** This node has no room for fetched content any more: others take it from each other. */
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

    /** Members do not keep fetched content any more. */
    void left(TransferRecord transfer, List<NodeId> recipients) {
        List<NodeId> news = recipients.stream().filter(transfer.joined::remove).toList();
        news.forEach(member -> roster.holders.remove(transfer, member));
        if (!news.isEmpty()) {
            transfer.schedule.rosterChanged();
            neighbourhood.tellParent(new TransferMessage.RecipientsLeft(transfer.header.id(), news));
        }
    }

    /** A parent is told of all that have asked. */
    void tellJoined(TransferRecord transfer, NodeId parent) {
        inBatches(
                transfer.joined,
                members -> neighbourhood.tell(
                        parent, new TransferMessage.RecipientsJoined(transfer.header.id(), members)));
    }

    /**
     * The source sends a file of the name anew: what it sent before would only come in its way, or even take its place. What there is of
     * that stays for the new transfer. Every member does so when it hears of the new one, so nothing is passed on.
     *
     * @param sparesEarlier as {@link TransferRecord#sparesEarlier}
     */
    void endSuperseded(TransferHeader header, boolean sparesEarlier) {
        for (TransferRecord transfer : List.copyOf(transfers.view())) {
            if (header.supersedes(transfer.header) && !(sparesEarlier && header.omitsRecipientsOf(transfer.header))) {
                String reason = header.isOpen()
                        ? "another member took over the download"
                        : "superseded by a newer " + header.fileName();
                TransferMessage.Ended word = new TransferMessage.Ended(transfer.header.id(), reason, false);
                transfers.end(word);
                boolean selects = header.recipients().isSelection();
                if (transfer.isSource
                        && !header.isOpen()
                        && (selects || transfer.header.recipients().isSelection())) {
                    // Only the source knows that the recipients overlap.
                    neighbourhood.passOn(word, null);
                }
                // Copies are named after the size too.
                boolean isTaken =
                        header.isOpen() || (!transfer.isSource && (selects || header.involves(neighbourhood.self)));
                boolean goesOn = isTaken && header.fileKey().equals(transfer.header.fileKey());
                ended(transfer, reason, goesOn, Optional.empty());
            }
        }
    }

    /** Records and relays a new signature. It never displaces an earlier one, because it is not verified here. */
    void signed(TransferRecord transfer, TransferSignature signature, @Nullable NodeId saidBy) {
        if (transfer.signatures.size() < TransferSignature.PER_TRANSFER_MAX
                && !transfer.signatures.contains(signature)) {
            transfer.signatures.add(0, signature);
            neighbourhood.passOn(new TransferMessage.Signed(transfer.header.id(), signature), saidBy);
            tellSignature(transfer);
        }
    }

    private void tellSignature(TransferRecord transfer) {
        if (transfer.takesPart && !transfer.isSource) {
            transfer.signatures.forEach(
                    signature -> effects.accept(new CoordinatorEffect.Signed(transfer.header.id(), signature)));
        }
    }

    /** A newer limit is in force from now on. */
    void limit(TransferRecord transfer, TransferLimit limit, @Nullable NodeId saidBy) {
        transfer.limit = limit;
        if (transfer.takesPart) {
            effects.accept(new CoordinatorEffect.Limited(transfer.header.id(), limit.bitsPerSecond()));
        }
        neighbourhood.passOn(new TransferMessage.Limit(transfer.header.id(), limit), saidBy);
    }

    /** The source has heard nothing of members for long: the root says what became of them. */
    void missed(TransferRecord transfer, List<NodeId> members) {
        if (!roster.missed(transfer, members)) {
            neighbourhood.tellParent(new TransferMessage.Missed(transfer.header.id(), members));
        }
    }

    /** A transfer is over, if that is news: one that ended for want of its source may still end by the word of it. */
    void end(TransferMessage.Ended word, @Nullable NodeId saidBy) {
        TransferMessage.Ended before = transfers.lastWord(word.id());
        if (before != null && (!before.sourceGone() || word.sourceGone())) {
            return;
        }
        TransferRecord transfer = transfers.end(word);
        if (transfer != null) {
            // The clients of a download that another member has taken over continue to wait.
            boolean isTakenOver = saidBy != null && transfer.isSource && transfer.header.isOpen();
            ended(transfer, word.reason(), word.sourceGone() || isTakenOver, word.cause());
        }
        neighbourhood.passOn(word, saidBy);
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
