package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Raises the logical clocks of all stores above a message's timestamp (its stamp) before the message is acknowledged. A later message then
 * gets a higher stamp, whichever store receives it first. A node's publishers share one fence, with at most one outstanding request per store.
 */
final class ClockFence {

    /** Acknowledgements stop waiting for a store that has been silent or behind for this long, until it recovers. */
    static final Duration WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private static final class Peer {
        long clock;
        long askedNanos;
        boolean asking;
        boolean failed;

        /** Whether the store has capped its clock below the requested time; see {@link StoreClock#of}. */
        boolean behind;

        long behindSinceNanos;

        /** The callbacks to run on the next response; at most one per publisher. */
        final Set<Runnable> waiting = new LinkedHashSet<>();
    }

    private final StoreHost host;
    private final StoreClient client;
    private final Map<KnownStore, Peer> peers = new HashMap<>();

    ClockFence(StoreHost host, StoreClient client) {
        this.host = host;
        this.client = client;
    }

    void retainStores(List<KnownStore> stores) {
        peers.keySet().retainAll(stores);
    }

    /**
     * Returns true if the store's clock has reached the stamp, or the store has failed or timed out. Asks it to raise
     * a lower clock. After a result of false, the caller tries again when {@code responded} runs, and at each tick.
     *
     * @param target the time to which a request raises the clock; at least {@code stamp}
     */
    boolean tryPass(KnownStore store, long stamp, long target, Runnable responded) {
        Peer peer = peers.computeIfAbsent(store, _ -> new Peer());
        if (peer.clock >= stamp) {
            return true;
        }
        Duration pause = peer.failed ? WAIT_MAX : peer.behind ? RETRY_INTERVAL : Duration.ZERO;
        if (!peer.asking && (pause.isZero() || host.hasElapsed(pause, peer.askedNanos))) {
            peer.asking = true;
            peer.askedNanos = host.nanos();
            client.ask(store, new StoreMessage.RaiseClock(target), response -> received(peer, target, response));
        }
        if (peer.failed || host.hasElapsed(WAIT_MAX, peer.behind ? peer.behindSinceNanos : peer.askedNanos)) {
            return true;
        }
        peer.waiting.add(responded);
        return false;
    }

    private void received(Peer peer, long stamp, StoreMessage response) {
        peer.asking = false;
        peer.failed = !(response instanceof StoreMessage.Clock);
        if (response instanceof StoreMessage.Clock clock) {
            peer.clock = clock.micros();
            peer.behindSinceNanos = peer.behind ? peer.behindSinceNanos : host.nanos();
            peer.behind = peer.clock < stamp;
        }
        List<Runnable> woken = List.copyOf(peer.waiting);
        peer.waiting.clear();
        woken.forEach(Runnable::run);
    }
}
