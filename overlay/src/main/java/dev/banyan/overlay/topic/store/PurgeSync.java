package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies the purges of all other stores to this one. It also asks stores that do not hold this store's topics, because
 * they may be the only ones that were online during a purge. The requests also keep the stores' clocks in step, which
 * is needed because a {@link Purge} selects messages by stamp.
 */
final class PurgeSync {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The longest time for which this store delays reads while it awaits the purges of a store that has just come online. */
    private static final Duration READ_DELAY_MAX = Duration.ofSeconds(2);

    private static final class Peer {
        /** The position in the peer's list of purges up to which they have been copied. */
        long copiedSequence;

        long askedNanos;
        boolean isRequestPending;
        boolean awaitsFirstCopy = true;
    }

    private final StoreContext context;
    private final TopicStore store;
    private final long startedNanos;
    private final Map<KnownStore, Peer> peers = new HashMap<>();
    private long lastLocalStoreId;
    private long lastPeerAddedNanos;

    PurgeSync(StoreContext context, TopicStore store) {
        this.context = context;
        this.store = store;
        this.startedNanos = context.host.nanos();
    }

    /** Polls the online stores, and delays local reads for a limited time while purges may be missing. */
    void tick() {
        if (lastLocalStoreId != store.id()) {
            lastLocalStoreId = store.id();
            peers.clear();
        }
        List<KnownStore> others = context.catalog.all().stream()
                .filter(other -> !other.patterns().isEmpty() && !other.node().equals(context.host.node()))
                .toList();
        peers.keySet().retainAll(others);
        others.stream().filter(KnownStore::online).forEach(this::askIfDue);
        boolean awaitsOfflineStore = others.size() > peers.size()
                && !context.isDiscoveryOver(startedNanos)
                && !context.host.hasElapsed(StoreContext.REPLAY_WAIT_MAX, startedNanos);
        boolean awaitsPurges = peers.values().stream().anyMatch(peer -> peer.awaitsFirstCopy)
                && !context.host.hasElapsed(READ_DELAY_MAX, lastPeerAddedNanos);
        store.setHoldsReads(awaitsOfflineStore || awaitsPurges);
    }

    private void askIfDue(KnownStore other) {
        Peer peer = peers.get(other);
        if (peer == null) {
            peer = new Peer();
            peers.put(other, peer);
            lastPeerAddedNanos = context.host.nanos();
        } else if (peer.isRequestPending || !context.host.hasElapsed(POLL_INTERVAL, peer.askedNanos)) {
            return;
        }
        ask(other, peer);
    }

    private void ask(KnownStore other, Peer peer) {
        peer.isRequestPending = true;
        peer.askedNanos = context.host.nanos();
        context.client.ask(
                other,
                new StoreMessage.ListPurges(
                        peer.copiedSequence, false, store.clock().next()),
                response -> {
                    if (!(response instanceof StoreMessage.Purges page)) {
                        peer.isRequestPending = false;
                        return;
                    }
                    store.clock().observe(page.clock());
                    store.access(
                            database -> {
                                store.applyPurges(database, page.purges());
                                return page;
                            },
                            _ -> pageApplied(other, peer, page),
                            _ -> peer.isRequestPending = false);
                });
    }

    private void pageApplied(KnownStore other, Peer peer, StoreMessage.Purges page) {
        boolean advanced = page.sequence() > peer.copiedSequence;
        peer.copiedSequence = page.sequence();
        if (page.more() && advanced) {
            ask(other, peer);
            return;
        }
        peer.isRequestPending = false;
        if (peer.awaitsFirstCopy) {
            peer.awaitsFirstCopy = false;
            tick();
        }
    }
}
