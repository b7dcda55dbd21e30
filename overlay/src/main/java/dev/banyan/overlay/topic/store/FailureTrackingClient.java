package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A client that tracks for how long each store has failed each type of request, so that callers can stop waiting for a
 * store that is online but broken.
 */
final class FailureTrackingClient implements StoreClient {

    /** A longer gap between two failures starts a new period, since the store may have worked in between. */
    private static final Duration FAILURE_GAP_MAX = Duration.ofSeconds(30);

    private record RequestKind(String address, Class<?> request) {}

    private record FailurePeriod(long sinceNanos, long lastNanos) {}

    private final StoreHost host;
    private final StoreClient client;

    /** At most one entry for each combination of a recent address and a request type. */
    private final Map<RequestKind, FailurePeriod> failing = new ConcurrentHashMap<>();

    FailureTrackingClient(StoreHost host, StoreClient client) {
        this.host = host;
        this.client = client;
    }

    @Override
    public void ask(KnownStore store, StoreMessage request, Consumer<StoreMessage> onResponse) {
        long askedNanos = host.nanos();
        RequestKind kind = new RequestKind(store.address(), request.getClass());
        client.ask(store, request, answer -> {
            if (answer instanceof StoreMessage.Failed) {
                failing.values().removeIf(period -> host.hasElapsed(FAILURE_GAP_MAX, period.lastNanos()));
                failing.merge(
                        kind,
                        new FailurePeriod(askedNanos, host.nanos()),
                        (old, next) -> new FailurePeriod(old.sinceNanos(), next.lastNanos()));
            } else {
                failing.remove(kind);
            }
            onResponse.accept(answer);
        });
    }

    /**
     * Whether, for at least one request type, the store has failed every request for this long, and the last failure
     * was within {@link #FAILURE_GAP_MAX}. Any thread.
     */
    boolean hasFailedFor(KnownStore store, Duration time) {
        return failing.entrySet().stream()
                .anyMatch(entry -> entry.getKey().address().equals(store.address())
                        && entry.getValue().lastNanos() - entry.getValue().sinceNanos() >= time.toNanos()
                        && !host.hasElapsed(FAILURE_GAP_MAX, entry.getValue().lastNanos()));
    }
}
