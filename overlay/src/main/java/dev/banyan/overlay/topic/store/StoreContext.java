package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The state that this node's publishers and subscriptions of durable topics share: the known stores, the client that sends requests to them,
 * and the ticks that drive retries and timeouts.
 */
final class StoreContext {
    /** The time that a node is given to learn of all stores after it has joined. */
    private static final Duration DISCOVERY_TIME = Duration.ofSeconds(2);

    /** How long a failing store still counts as responsive, and reads wait for a store not yet seen online. */
    static final Duration REPLAY_WAIT_MAX = Duration.ofSeconds(10);

    /** A task in progress, which receives ticks until it is removed. */
    interface Activity {
        void tick();

        void storesChanged();

        /** The node has left the group. */
        void stop();
    }

    final StoreHost host;
    final StoreCatalog catalog;
    final StoreClient client;
    final ClockFence fence;
    private final FailureTrackingClient failureTracker;
    private final BooleanSupplier isIsolated;
    private final Runnable startTicks;
    private final Set<Activity> activities = new LinkedHashSet<>();
    private long lastIsolatedNanos;
    private boolean stopped;

    StoreContext(
            StoreHost host, StoreCatalog catalog, StoreClient client, BooleanSupplier isIsolated, Runnable startTicks) {
        this.host = host;
        this.catalog = catalog;
        this.failureTracker = new FailureTrackingClient(host, client);
        this.client = failureTracker;
        this.fence = new ClockFence(host, client);
        this.isIsolated = isIsolated;
        this.startTicks = startTicks;
        this.lastIsolatedNanos = host.nanos();
    }

    /**
     * Whether all stores should be known by now: {@link #DISCOVERY_TIME} has passed since a caller began to wait, and since
     * this node was last without contact to its group.
     */
    boolean isDiscoveryOver(long sinceNanos) {
        if (isIsolated.getAsBoolean()) {
            lastIsolatedNanos = host.nanos();
        }
        return host.hasElapsed(DISCOVERY_TIME, sinceNanos) && host.hasElapsed(DISCOVERY_TIME, lastIsolatedNanos);
    }

    /**
     * Whether an awaited store appears offline, possibly only because this node has just made contact with its group.
     * False once the caller has waited, or this node has had contact, for {@link #REPLAY_WAIT_MAX}.
     */
    boolean mayHaveUndiscoveredStores(String key, long sinceNanos) {
        return !host.hasElapsed(REPLAY_WAIT_MAX, sinceNanos)
                && !(isDiscoveryOver(lastIsolatedNanos) && host.hasElapsed(REPLAY_WAIT_MAX, lastIsolatedNanos))
                && !awaitedStores(key).stream().allMatch(KnownStore::online);
    }

    /** Whether a store is online, and has not been failing continuously for {@link #REPLAY_WAIT_MAX}. Any thread. */
    boolean isResponsive(KnownStore store) {
        return store.online() && !failureTracker.hasFailedFor(store, REPLAY_WAIT_MAX);
    }

    /** As {@link StoreCatalog#isAwaited}, but also false once the store has been failing for {@code store-wait}. */
    boolean isAwaited(KnownStore store) {
        return catalog.isAwaited(store)
                && !failureTracker.hasFailedFor(store, host.settings().storeWait());
    }

    List<KnownStore> awaitedStores(String key) {
        return catalog.storesOf(key).stream().filter(this::isAwaited).toList();
    }

    /** The responsive stores of a topic or pattern. Any thread. */
    List<KnownStore> responsiveStores(String key) {
        return catalog.storesOf(key).stream().filter(this::isResponsive).toList();
    }

    /** Names the settings that decide which nodes store a topic or pattern. */
    String settingNamesFor(String key) {
        return "banyan.topic.durable"
                + (host.permissions().stores().restricts(key) ? " and " + ListedStores.SETTING : "");
    }

    /** A suffix for an error message about missing stores, naming the stores that this node ignores; empty if there are none. */
    String unlistedStoresHint(String key) {
        List<KnownStore> usable = catalog.storesOf(key);
        String names = catalog.all().stream()
                .filter(store -> store.storesAnyOf(key) && !usable.contains(store))
                .map(KnownStore::node)
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : "; " + ListedStores.SETTING + " on this node does not list " + names;
    }

    /** Sends one request to several stores at once. The responses are in the order of {@code stores}. */
    void askAll(List<KnownStore> stores, StoreMessage request, Consumer<List<StoreMessage>> done) {
        Map<Integer, StoreMessage> responses = new TreeMap<>();
        for (int i = 0; i < stores.size(); i++) {
            int index = i;
            client.ask(stores.get(i), request, response -> {
                responses.put(index, response);
                if (responses.size() == stores.size()) {
                    done.accept(List.copyOf(responses.values()));
                }
            });
        }
        if (stores.isEmpty()) {
            host.loop().execute(() -> done.accept(List.of()));
        }
    }

    void add(Activity activity) {
        if (stopped) {
            activity.stop();
        } else if (activities.add(activity)) {
            startTicks.run();
        }
    }

    /** Adds an activity on the loop, and gives it its first tick. Any thread. */
    void start(Activity activity) {
        host.loop().execute(() -> {
            add(activity);
            activity.tick();
        });
    }

    void remove(Activity activity) {
        activities.remove(activity);
    }

    /** Ticks every activity, and returns whether further ticks are needed. */
    boolean tick() {
        List.copyOf(activities).forEach(Activity::tick);
        return !activities.isEmpty();
    }

    void storesChanged() {
        fence.retainStores(catalog.all());
        List.copyOf(activities).forEach(Activity::storesChanged);
    }

    void stop() {
        stopped = true;
        List.copyOf(activities).forEach(Activity::stop);
    }
}
