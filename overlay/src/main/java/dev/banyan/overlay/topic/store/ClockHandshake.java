package dev.banyan.overlay.topic.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Holds back the first writes of a store until it has exchanged clocks with the other stores of its topics, or {@link
 * #WAIT_MAX} has passed. Stored messages are ordered by stamp, so a clock that is behind would put a new message before
 * earlier ones, on every store.
 */
final class ClockHandshake {

    private static final Duration WAIT_MAX = Duration.ofSeconds(2);

    private final StoreContext context;
    private final StoreClock clock;
    private final Set<String> asked = new HashSet<>();
    private final Set<String> answered = new HashSet<>();

    /** The delayed writes; bounded by the credit of the store's subscriptions, and by {@link #WAIT_MAX}. */
    private final Queue<Runnable> heldWrites = new ArrayDeque<>();

    private long heldSinceNanos;
    private boolean hasStoreList;
    private boolean completed;

    ClockHandshake(StoreContext context, StoreClock clock) {
        this.context = context;
        this.clock = clock;
    }

    /** Records that a neighbour has sent its list of stores. */
    void onStoresListed() {
        hasStoreList = true;
        tick();
    }

    /**
     * Handles the parent's list of stores. An offline store cannot be asked for its clock, so this store's clock is
     * advanced to when that store went offline. Otherwise, new messages could get stamps older than that store's
     * purges, and be deleted when it returns.
     */
    void onStoresListedByParent(List<KnownStore> known) {
        if (!completed) {
            Set<String> unanswered =
                    unansweredStores().stream().map(KnownStore::node).collect(Collectors.toSet());
            known.stream()
                    .filter(store -> !store.online() && unanswered.contains(store.node()))
                    .forEach(store -> clock.observe(TimeUnit.MILLISECONDS.toMicros(store.offlineSinceMillis())));
        }
        onStoresListed();
    }

    /**
     * Runs a write, or queues it until the handshake is complete. A local publisher's write runs at once if none is
     * queued and all other known stores have answered.
     */
    void submit(StreamKey stream, Runnable write) {
        if (completed
                || (heldWrites.isEmpty()
                        && stream.publisher().node().equals(context.host.node())
                        && unansweredStores().isEmpty())) {
            write.run();
            return;
        }
        if (heldWrites.isEmpty()) {
            heldSinceNanos = context.host.nanos();
        }
        heldWrites.add(write);
    }

    private List<KnownStore> unansweredStores() {
        return context.catalog.sharingTopicsWith(context.host.settings().patterns()).stream()
                .filter(store -> !store.node().equals(context.host.node()) && !answered.contains(store.node()))
                .toList();
    }

    void tick() {
        if (completed) {
            return;
        }
        List<KnownStore> pending = unansweredStores();
        completed = (hasStoreList && pending.isEmpty())
                || (!heldWrites.isEmpty() && context.host.hasElapsed(WAIT_MAX, heldSinceNanos));
        while (completed && !heldWrites.isEmpty()) {
            heldWrites.remove().run();
        }
        pending.stream()
                .filter(store -> store.online() && asked.add(store.node()))
                .forEach(this::ask);
    }

    private void ask(KnownStore store) {
        context.client.ask(store, new StoreMessage.RaiseClock(clock.next()), response -> {
            if (response instanceof StoreMessage.Clock theirs) {
                clock.observe(theirs.micros());
                answered.add(store.node());
                tick();
            } else {
                asked.remove(store.node());
            }
        });
    }
}
