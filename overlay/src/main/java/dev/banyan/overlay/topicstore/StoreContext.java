package dev.banyan.overlay.topicstore;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** What publishers and subscriptions share: the stores, and the ticks that drive retries and timeouts. */
final class StoreContext {
    /** A node that has just joined may not know all stores for this long. */
    private static final Duration DISCOVERY = Duration.ofSeconds(2);

    /** Something that has work in progress. */
    interface Activity {
        void tick();

        void storesChanged();

        /** The node has left the group. */
        void stop();
    }

    final StoreHost host;
    final StoreCatalog catalog;
    final StoreClient client;
    private final BooleanSupplier awaitsContact;
    private final Runnable startTicks;
    private final Set<Activity> activities = new LinkedHashSet<>();
    private long aloneNanos;
    private boolean stopped;

    StoreContext(
            StoreHost host,
            StoreCatalog catalog,
            StoreClient client,
            BooleanSupplier awaitsContact,
            Runnable startTicks) {
        this.host = host;
        this.catalog = catalog;
        this.client = client;
        this.awaitsContact = awaitsContact;
        this.startTicks = startTicks;
        this.aloneNanos = host.nanos();
    }

    /** Whether a store that is still unknown does not exist, for somebody who has waited since then. */
    boolean hasDiscovered(long sinceNanos) {
        if (awaitsContact.getAsBoolean()) {
            aloneNanos = host.nanos();
        }
        return host.hasElapsed(DISCOVERY, sinceNanos) && host.hasElapsed(DISCOVERY, aloneNanos);
    }

    void add(Activity activity) {
        if (stopped) {
            activity.stop();
        } else if (activities.add(activity)) {
            startTicks.run();
        }
    }

    void remove(Activity activity) {
        activities.remove(activity);
    }

    /** Returns whether further ticks are needed. */
    boolean tick() {
        List.copyOf(activities).forEach(Activity::tick);
        return !activities.isEmpty();
    }

    void storesChanged() {
        List.copyOf(activities).forEach(Activity::storesChanged);
    }

    void stop() {
        stopped = true;
        List.copyOf(activities).forEach(Activity::stop);
    }
}
