package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Raises the logical clocks of all stores to at least a message's stamp before the message is acknowledged. A later
 * message then gets a higher stamp, whichever store receives it first. A node's publishers share one fence, with at
 * most one outstanding request per store.
 */
final class ClockFence {

    /** Acknowledgements stop waiting for a store that has been silent or behind for this long, until it recovers. */
    static final Duration WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private static final class StoreState {
        long clock;
        long askedNanos;
        boolean hasPendingRequest;
        boolean lastRequestFailed;

        /** Whether the store has capped its clock below the requested time; see {@link StoreClock#of}. */
        boolean behind;

        long behindSinceNanos;

        /** The callbacks to run on the next response; at most one per publisher. */
        final Set<Runnable> waiting = new LinkedHashSet<>();
    }

    private final StoreHost host;
    private final StoreClient client;
    private final Map<KnownStore, StoreState> states = new HashMap<>();

    ClockFence(StoreHost host, StoreClient client) {
        this.host = host;
        this.client = client;
    }

    void retainStores(List<KnownStore> stores) {
        states.keySet().retainAll(stores);
    }

    /**
     * Returns true if the store's clock has reached the stamp, or the store has failed or timed out. If the clock is
     * below the stamp, asks the store to raise it. After a result of false, the caller must try again when {@code
     * onResponded} runs, and at each tick.
     *
     * @param target the time to which a request raises the clock; at least {@code stamp}
     */
    boolean tryPass(KnownStore store, long stamp, long target, Runnable onResponded) {
        StoreState state = states.computeIfAbsent(store, _ -> new StoreState());
        if (state.clock >= stamp) {
            return true;
        }
        Duration retryDelay = state.lastRequestFailed ? WAIT_MAX : state.behind ? RETRY_INTERVAL : Duration.ZERO;
        if (!state.hasPendingRequest && (retryDelay.isZero() || host.hasElapsed(retryDelay, state.askedNanos))) {
            state.hasPendingRequest = true;
            state.askedNanos = host.nanos();
            client.ask(store, new StoreMessage.RaiseClock(target), response -> onResponse(state, target, response));
        }
        if (state.lastRequestFailed
                || host.hasElapsed(WAIT_MAX, state.behind ? state.behindSinceNanos : state.askedNanos)) {
            return true;
        }
        state.waiting.add(onResponded);
        return false;
    }

    private void onResponse(StoreState state, long target, StoreMessage response) {
        state.hasPendingRequest = false;
        state.lastRequestFailed = !(response instanceof StoreMessage.Clock);
        if (response instanceof StoreMessage.Clock clock) {
            state.clock = clock.micros();
            state.behindSinceNanos = state.behind ? state.behindSinceNanos : host.nanos();
            state.behind = state.clock < target;
        }
        List<Runnable> woken = List.copyOf(state.waiting);
        state.waiting.clear();
        woken.forEach(Runnable::run);
    }
}
