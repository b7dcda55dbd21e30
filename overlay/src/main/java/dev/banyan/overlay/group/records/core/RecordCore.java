package dev.banyan.overlay.group.records.core;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.group.records.core.RecordMessage.Verdict;
import dev.banyan.tree.protocol.TreeProtocol;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replicates a node's records over its links. The ends of a new link compare digests, and a new record is offered on all links. A record is sent only
 * on request and verified before it is stored or offered, so a peer can neither forge records nor flood the network with them.
 *
 * <p>A pure, single-threaded state machine whose effects are calls of {@link Actions}. Links are reliable and ordered;
 * the caller numbers them.
 */
public final class RecordCore {
    /** Executes the effects of {@link RecordCore}. Must not call back into it. */
    public interface Actions {
        void send(int link, RecordMessage message);

        /** Applies a record synchronously, and either persists it or adds it to {@link #unsaved}. */
        void store(DurableRecord record);

        /** The slots whose latest change is not on disk yet. Their records are relayed, but not reported to peers as stored. */
        Set<RecordId> unsaved();

        void delete(RecordId id);

        /** The peer has stored and applied the local records that {@code isHeld} matches. Do not keep the predicate. */
        void peerHolds(int link, Predicate<RecordStamp> isHeld);

        /** Both ends have exchanged all records that they had when the link opened. Called at most once per link. */
        void reconciled(int link);
    }

    /**
     * After an initial burst, one update per author is accepted in this interval; CAs are exempt. Each update costs
     * every node a verification and a disk write.
     */
    private static final long UPDATE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int UPDATE_BURST = 2 * RecordTable.NODE_QUOTA;
    private static final long REOFFER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** After a peer has delivered this many invalid records authored by nodes, only records authored by CAs are requested from it. */
    private static final int REJECTED_MAX = 256;

    /** The state of the reconciliation with one peer. */
    private static final class Peer {
        /** Slots to offer next: those that have changed, and those that the peer must compare or confirm. */
        final TreeSet<RecordId> dirty = new TreeSet<>();

        /** Slots for which the peer has answered {@code LATER}; {@link #tick} offers them again. */
        final TreeSet<RecordId> deferred = new TreeSet<>();

        final TreeSet<RecordId> requested = new TreeSet<>();

        /** For each invalid record from this peer: its digest, or its author ID if the author is a CA. */
        final TreeSet<String> rejected = new TreeSet<>();

        /** The offer that awaits the peer's answer, or null. */
        @Nullable
        List<RecordStamp> pendingOffer;

        @Nullable
        String sentDigest;

        int rejectedNodeRecordCount;
        boolean sentAlteredDigest;
        boolean receivedSummary;
        /** Whether the offer that completes the initial exchange has yet to be sent. */
        boolean owesLastOffer;

        boolean receivedAllOffers;
        boolean reconciled;
    }

    private final RecordTable table = new RecordTable();
    private final Predicate<DurableRecord> isAcceptable;
    private final Actions actions;
    private final TreeMap<Integer, Peer> peers = new TreeMap<>();

    /** A rate limiter per author (GCRA): the theoretical arrival time of the author's next update. */
    private final TreeMap<String, Long> nextUpdateNanos = new TreeMap<>();

    private long nextReofferNanos = TreeProtocol.NEVER;

    /**
     * @param stored records that were verified before a restart
     * @param isAcceptable whether to accept a record: its signature is trusted or endorsed, and it is not void
     */
    public RecordCore(Collection<DurableRecord> stored, Predicate<DurableRecord> isAcceptable, Actions actions) {
        this.isAcceptable = isAcceptable;
        this.actions = actions;
        stored.stream().filter(record -> table.admits(record.stamp())).forEach(table::put);
    }

    public RecordTable table() {
        return table;
    }

    /**
     * A link has opened.
     *
     * @param alwaysCompare whether to compare digests even if the table is empty, so that {@link Actions#reconciled} follows
     */
    public void linkOpened(int link, boolean alwaysCompare) {
        Peer peer = new Peer();
        peers.put(link, peer);
        if (alwaysCompare || !table.isEmpty()) {
            sendSummaryOnce(link, peer);
        }
    }

    public void linkClosed(int link) {
        peers.remove(link);
    }

    /** Adds a record from this node or its operator, and returns whether it is valid and in the table. */
    public boolean write(DurableRecord record) {
        if (table.admits(record.stamp()) && isAcceptable.test(record)) {
            accept(record);
        }
        return isInTable(record.stamp());
    }

    /** Lets rejected records be requested again when they are offered, because they may have become valid. */
    public void forgetRejections() {
        for (Peer peer : peers.values()) {
            peer.rejected.clear();
            peer.rejectedNodeRecordCount = 0;
        }
    }

    /**
     * Deletes an author's void records after trust in the author has changed. Offers its other records again, since peers may have rejected
     * them or deleted a later version.
     */
    public void recheckAuthor(String author, Predicate<DurableRecord> isVoid) {
        for (DurableRecord record : table.recordsBy(author)) {
            if (isVoid.test(record)) {
                table.remove(record.id());
                onRemovedFromTable(record.id());
            } else {
                peers.values().forEach(peer -> peer.dirty.add(record.id()));
            }
        }
        peers.forEach(this::offerOrFinishReconciling);
    }

    /** A message has arrived. Messages that break the protocol are ignored. */
    public void received(long nowNanos, int link, RecordMessage message) {
        Peer peer = peers.get(link);
        if (peer == null) {
            return;
        }
        switch (message) {
            case RecordMessage.Summary summary -> onSummary(link, peer, summary.digest());
            case RecordMessage.Offer offer -> onOffer(nowNanos, link, peer, offer);
            case RecordMessage.Answer answer -> onAnswer(nowNanos, link, peer, answer.verdicts());
            case RecordMessage.Delivery delivery -> onDelivery(nowNanos, peer, delivery.record());
        }
        offerOrFinishReconciling(link, peer);
    }

    /** Returns when the next {@link #tick} is due, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        return nextReofferNanos;
    }

    /** Offers deferred records again, if they are due. */
    public void tick(long nowNanos) {
        if (nowNanos >= nextReofferNanos) {
            nextReofferNanos = TreeProtocol.NEVER;
            peers.forEach((link, peer) -> {
                peer.dirty.addAll(peer.deferred);
                peer.deferred.clear();
                offerOrFinishReconciling(link, peer);
            });
        }
    }

    private void sendSummaryOnce(int link, Peer peer) {
        if (peer.sentDigest == null) {
            // A matching digest would tell the peer that all records are stored, so alter it while some are unsaved.
            peer.sentAlteredDigest = !actions.unsaved().isEmpty();
            peer.sentDigest = peer.sentAlteredDigest
                    ? Sha256.hex(("unsaved " + table.digest()).getBytes(StandardCharsets.US_ASCII))
                    : table.digest();
            actions.send(link, new RecordMessage.Summary(peer.sentDigest));
        }
    }

    private void onSummary(int link, Peer peer, String digest) {
        if (peer.receivedSummary) {
            return;
        }
        peer.receivedSummary = true;
        sendSummaryOnce(link, peer);
        // Both ends compare the same two digests. Later changes are already marked as dirty.
        if (digest.equals(peer.sentDigest) && !peer.sentAlteredDigest) {
            peer.receivedAllOffers = true;
            actions.peerHolds(link, stamp -> digest.equals(table.digest()) && isInTable(stamp));
        } else {
            table.all().forEach(record -> peer.dirty.add(record.id()));
            peer.owesLastOffer = true;
        }
    }

    private void onOffer(long nowNanos, int link, Peer peer, RecordMessage.Offer offer) {
        peer.requested.clear();
        peer.receivedAllOffers |= offer.last();
        List<Verdict> verdicts = new ArrayList<>();
        for (RecordStamp stamp : offer.stamps()) {
            Verdict verdict = verdictFor(nowNanos, peer, stamp);
            if (verdict == Verdict.WANTED) {
                peer.requested.add(stamp.id());
            }
            verdicts.add(verdict);
        }
        actions.send(link, new RecordMessage.Answer(verdicts));
    }

    private Verdict verdictFor(long nowNanos, Peer peer, RecordStamp stamp) {
        RecordId id = stamp.id();
        if (isInTable(stamp)) {
            return actions.unsaved().contains(id) ? Verdict.LATER : Verdict.HELD;
        }
        boolean distrusted = id.isAuthoredByCa()
                ? peer.rejected.contains(id.author()) || peer.rejected.size() >= 2 * REJECTED_MAX
                : peer.rejected.contains(stamp.digest()) || peer.rejectedNodeRecordCount >= REJECTED_MAX;
        if (distrusted || !table.admits(stamp)) {
            return Verdict.DECLINED;
        }
        boolean tooFast =
                nextUpdateNanos.getOrDefault(id.author(), nowNanos) - nowNanos >= UPDATE_BURST * UPDATE_INTERVAL_NANOS;
        return tooFast ? Verdict.LATER : Verdict.WANTED;
    }

    private boolean isInTable(RecordStamp stamp) {
        return table.get(stamp.id())
                .filter(record -> record.stamp().equals(stamp))
                .isPresent();
    }

    private void onAnswer(long nowNanos, int link, Peer peer, List<Verdict> verdicts) {
        List<RecordStamp> stamps = peer.pendingOffer;
        if (stamps == null || stamps.size() != verdicts.size()) {
            return;
        }
        peer.pendingOffer = null;
        for (int i = 0; i < stamps.size(); i++) {
            RecordStamp stamp = stamps.get(i);
            switch (verdicts.get(i)) {
                case HELD -> actions.peerHolds(link, stamp::equals);
                case WANTED ->
                    table.get(stamp.id()).ifPresent(record -> {
                        actions.send(link, new RecordMessage.Delivery(record));
                        // Offer the record again: the peer's next answer confirms that it has stored the record.
                        peer.dirty.add(record.id());
                    });
                case LATER -> {
                    table.get(stamp.id()).ifPresent(record -> peer.deferred.add(record.id()));
                    nextReofferNanos = Math.min(nextReofferNanos, nowNanos + REOFFER_DELAY_NANOS);
                }
                case DECLINED -> {}
            }
        }
    }

    private void onDelivery(long nowNanos, Peer peer, DurableRecord record) {
        RecordId id = record.id();
        if (!peer.requested.remove(id) || !table.admits(record.stamp())) {
            return;
        }
        if (!isAcceptable.test(record)) {
            // One invalid record of a CA means that the CA is not trusted here, so decline all of its many records.
            peer.rejected.add(id.isAuthoredByCa() ? id.author() : record.stamp().digest());
            peer.rejectedNodeRecordCount += id.isAuthoredByCa() ? 0 : 1;
            return;
        }
        if (!id.isAuthoredByCa()) {
            nextUpdateNanos.put(
                    id.author(),
                    Math.max(nowNanos, nextUpdateNanos.getOrDefault(id.author(), nowNanos)) + UPDATE_INTERVAL_NANOS);
        }
        accept(record);
    }

    private void accept(DurableRecord record) {
        table.put(record).ifPresent(this::onRemovedFromTable);
        actions.store(record);
        peers.forEach((link, peer) -> {
            peer.dirty.add(record.id());
            offerOrFinishReconciling(link, peer);
        });
    }

    private void onRemovedFromTable(RecordId id) {
        actions.delete(id);
        for (Peer peer : peers.values()) {
            peer.dirty.remove(id);
            peer.deferred.remove(id);
        }
    }

    private void offerOrFinishReconciling(int link, Peer peer) {
        if (peer.pendingOffer == null && (!peer.dirty.isEmpty() || peer.owesLastOffer)) {
            List<RecordStamp> stamps = takeBatch(peer.dirty);
            boolean last = peer.owesLastOffer && peer.dirty.isEmpty();
            peer.owesLastOffer &= !last;
            peer.pendingOffer = stamps;
            actions.send(link, new RecordMessage.Offer(stamps, last));
        }
        if (!peer.reconciled && peer.receivedAllOffers && peer.pendingOffer == null && peer.requested.isEmpty()) {
            peer.reconciled = true;
            actions.reconciled(link);
        }
    }

    /** Records of CAs and of nodes are never in one batch, so that the peer applies a revocation before it judges the records concerned. */
    private List<RecordStamp> takeBatch(NavigableSet<RecordId> dirty) {
        List<RecordStamp> stamps = new ArrayList<>();
        boolean isCaBatch = !dirty.isEmpty() && dirty.first().isAuthoredByCa();
        while (!dirty.isEmpty()
                && stamps.size() < RecordMessage.OFFER_MAX
                && dirty.first().isAuthoredByCa() == isCaBatch) {
            table.get(Objects.requireNonNull(dirty.pollFirst())).ifPresent(record -> stamps.add(record.stamp()));
        }
        return stamps;
    }
}
