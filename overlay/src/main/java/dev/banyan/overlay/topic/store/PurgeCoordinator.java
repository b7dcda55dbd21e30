package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.PurgeResult;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs one purge: chooses its stamp from the stores' clocks, sends it to the online stores, and waits up to {@link #TIMEOUT} for them. */
final class PurgeCoordinator implements StoreContext.Activity {
    /** Shorter than the timeout of a request to the admin API. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Duration CLOCK_TIMEOUT = Duration.ofSeconds(3);

    private final StoreContext context;
    private final String key;
    private final CompletableFuture<PurgeResult> result;
    private final long startedNanos;

    /** By address, the stores asked for their clock or, once the purge exists, those with a request outstanding. */
    private final Set<String> asked = new HashSet<>();

    private final Map<String, StoreMessage> clockResponses = new HashMap<>();
    private final Map<String, StoreMessage> purgeResponses = new HashMap<>();

    /** By node, a failure for each store whose clock exceeds the purge's stamp. Such a store never counts as purged. */
    private final Map<String, StoreMessage> storesAhead = new HashMap<>();

    private @Nullable Purge purge;

    PurgeCoordinator(StoreContext context, String key, CompletableFuture<PurgeResult> result) {
        this.context = context;
        this.key = key;
        this.result = result;
        this.startedNanos = context.host.nanos();
    }

    /** Starts the purge. May be called on any thread. */
    void start() {
        context.start(this);
    }

    /** The stores that can record a purge now, whatever their topics. */
    static List<KnownStore> reachableStores(StoreContext context) {
        return context.catalog.all().stream()
                .filter(store -> store.online() && !store.patterns().isEmpty())
                .toList();
    }

    /** The reachable stores to ask: all or, if {@code banyan.topic.stores} applies to the key, only its stores. */
    private List<KnownStore> participants() {
        List<KnownStore> stores = reachableStores(context);
        return context.host.permissions().stores().restricts(key)
                ? stores.stream()
                        .filter(context.catalog.storesOf(key)::contains)
                        .toList()
                : stores;
    }

    /** Summarizes the stores' responses to {@link StoreMessage.ApplyPurges}, which are keyed by node. */
    static PurgeResult resultOf(StoreContext context, Purge purge, Map<String, StoreMessage> responses) {
        List<String> purged = new ArrayList<>();
        Map<String, String> pending = new TreeMap<>();
        boolean matched = false;
        for (KnownStore store : context.catalog.storesOf(purge.key())) {
            StoreMessage response = responses.get(store.node());
            matched |= !(response instanceof StoreMessage.Purged known
                    && known.unmatched().contains(purge.key()));
            if (response instanceof StoreMessage.Purged done
                    && done.completeUpTo() >= purge.stamp()
                    && refusalOf(done, purge.key()) == null) {
                purged.add(store.node());
            } else {
                pending.put(store.node(), pendingReason(store, response, purge.key()));
            }
        }
        purged.sort(Comparator.naturalOrder());
        return new PurgeResult(
                TopicFilter.display(purge.key()),
                purge.author(),
                Instant.ofEpochMilli(purge.millis()),
                matched,
                purged,
                pending);
    }

    private static @Nullable String refusalOf(@Nullable StoreMessage response, String key) {
        return response instanceof StoreMessage.Purged purged ? purged.refused().get(key) : null;
    }

    private static String pendingReason(KnownStore store, @Nullable StoreMessage response, String key) {
        String refusal = refusalOf(response, key);
        if (refusal != null) {
            return "it has refused the purge, because " + refusal;
        }
        if (!store.online()) {
            return "it is offline";
        }
        if (response instanceof StoreMessage.Failed failed) {
            return failed.cause();
        }
        return response == null ? "it does not respond" : "it has not finished";
    }

    @Override
    public void tick() {
        if (result.isDone()) {
            return;
        }
        if (purge == null) {
            readClocksAndCreatePurge();
        }
        if (purge != null) {
            advancePurge(purge);
        }
    }

    /** The purge's stamp is the latest of the stores' clocks, which exceeds every confirmed message's stamp. */
    private void readClocksAndCreatePurge() {
        for (KnownStore store : participants()) {
            if (asked.add(store.address())) {
                context.client.ask(store, new StoreMessage.RaiseClock(0), response -> {
                    clockResponses.put(store.node(), response);
                    tick();
                });
            }
        }
        List<KnownStore> stores = context.catalog.storesOf(key);
        // Also wait for discovery: a node that has just joined may not know a store, or may think it is offline.
        boolean isTimedOut = context.host.hasElapsed(CLOCK_TIMEOUT, startedNanos);
        if (!isTimedOut
                && (!context.isDiscoveryOver(startedNanos - CLOCK_TIMEOUT.toNanos())
                        || clockResponses.size() < asked.size())) {
            return;
        }
        OptionalLong stamp = latestClock(_ -> true);
        if (stores.isEmpty()) {
            fail("no node stores it (" + context.settingNamesFor(key) + ")" + context.unlistedStoresHint(key)
                    + "; 'banyan topic list' lists the stored topics");
        } else if (stamp.isEmpty()) {
            fail("no store can record the purge, so nothing was deleted (" + describe(stores, clockResponses) + ")");
        } else {
            purge = PurgeGate.create(context.host, key, capStamp(stamp.getAsLong()));
            asked.clear();
        }
    }

    private OptionalLong latestClock(Predicate<String> ofNode) {
        return clockResponses.entrySet().stream()
                .filter(entry -> ofNode.test(entry.getKey()) && entry.getValue() instanceof StoreMessage.Clock)
                .mapToLong(entry -> ((StoreMessage.Clock) entry.getValue()).micros())
                .max();
    }

    /**
     * Caps the purge's stamp, so that an unlisted store that matches a wide pattern cannot move the stamp far past the
     * listed stores' clocks. Adds the stores beyond the cap to {@link #storesAhead}.
     */
    private long capStamp(long stamp) {
        long limit = latestClock(node -> context.host.listedStores().lists(key, node)).stream()
                .map(listed -> listed + TimeUnit.MICROSECONDS.convert(StoreClock.UNSIGNED_LEAD))
                .findAny()
                .orElse(stamp);
        clockResponses.forEach((node, response) -> {
            if (response instanceof StoreMessage.Clock clock && clock.micros() > limit) {
                storesAhead.put(
                        node,
                        new StoreMessage.Failed(
                                "its clock is ahead of the listed stores'; purge its topics separately"));
            }
        });
        return Math.min(stamp, limit);
    }

    private String describe(List<KnownStore> stores, Map<String, StoreMessage> responses) {
        return stores.stream()
                .map(store -> store.node() + ": " + pendingReason(store, responses.get(store.node()), key))
                .collect(Collectors.joining("; "));
    }

    private void advancePurge(Purge request) {
        List<KnownStore> stores = participants();
        Map<String, StoreMessage> outcomes = new HashMap<>(purgeResponses);
        outcomes.putAll(storesAhead);
        PurgeResult currentResult = resultOf(context, request, outcomes);
        List<KnownStore> topicStores = context.catalog.storesOf(key);
        List<KnownStore> refusing = topicStores.stream()
                .filter(store -> refusalOf(purgeResponses.get(store.node()), key) != null)
                .toList();
        boolean recorded = purgeResponses.values().stream()
                .anyMatch(response -> response instanceof StoreMessage.Purged && refusalOf(response, key) == null);
        boolean finished =
                stores.stream().noneMatch(store -> currentResult.pending().containsKey(store.node()));
        boolean isTimedOut = context.host.hasElapsed(TIMEOUT, startedNanos);
        boolean othersDecided = stores.stream()
                .filter(store -> !isLocal(store) && clockResponses.get(store.node()) instanceof StoreMessage.Clock)
                .allMatch(store -> purgeResponses.containsKey(store.node()));
        if (!refusing.isEmpty() && (isTimedOut || othersDecided)) {
            boolean partial = topicStores.stream()
                    .anyMatch(store -> !refusing.contains(store)
                            && purgeResponses.get(store.node()) instanceof StoreMessage.Purged);
            fail(describe(refusing, purgeResponses) + (partial ? "; other stores have accepted it" : ""));
        } else if (recorded && (finished || isTimedOut)) {
            context.remove(this);
            result.complete(currentResult);
        } else if (isTimedOut) {
            fail("no store has confirmed the purge, which may still take effect ("
                    + describe(context.catalog.storesOf(key), purgeResponses) + "); repeat it");
        } else {
            // Ask the local store last. It accepts any purge from this node, so if it were asked first, it would delete
            // messages even if the other stores then refused the purge.
            boolean localWaits = context.host.signatures().canSign() && !othersDecided;
            stores.stream()
                    .filter(store -> !(localWaits && isLocal(store)) && asked.add(store.address()))
                    .forEach(store -> ask(store, request));
        }
    }

    private boolean isLocal(KnownStore store) {
        return store.node().equals(context.host.node());
    }

    private void ask(KnownStore store, Purge request) {
        context.client.ask(store, new StoreMessage.ApplyPurges(List.of(request)), response -> {
            asked.remove(store.address());
            purgeResponses.put(store.node(), response);
        });
    }

    private void fail(String cause) {
        context.remove(this);
        result.completeExceptionally(new OverlayException("cannot purge " + TopicFilter.display(key) + ": " + cause));
    }

    @Override
    public void storesChanged() {}

    @Override
    public void stop() {
        fail("this node has left the group");
    }
}
