package dev.banyan.overlay.topic.store;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Advances the {@link ReadPosition} of a new subscription past all stored messages or, if {@code keepsNewest} is set, past all but the newest
 * of each topic. It compares message numbers rather than times, so a slow clock cannot hide a new message.
 */
final class BacklogSkipper implements StoreListing.Owner {
    private final StoreContext context;
    private final ReadPosition position;
    private final boolean keepsNewest;
    private final Runnable done;
    private final StoreListing listing;
    private final long openedMicros;
    private final long openedNanos;

    /**
     * The candidates for each topic's newest message. A store that received a message late gives it too high a stamp,
     * so the lowest stamp that any store lists for the message is kept.
     */
    private final Map<StreamKey, StreamSummary> candidates = new LinkedHashMap<>();

    private boolean hadIncompletePass;

    BacklogSkipper(StoreContext context, ReadPosition position, boolean keepsNewest, Runnable done) {
        this.context = context;
        this.position = position;
        this.keepsNewest = keepsNewest;
        this.done = done;
        position.isRestricted = context.host::restricts;
        this.openedMicros = TimeUnit.MILLISECONDS.toMicros(context.host.millis());
        this.openedNanos = context.host.nanos();
        this.listing = new StoreListing(context, position, false, this);
    }

    void cancel() {
        listing.cancel();
    }

    void storesChanged() {
        listing.requestPassNow();
    }

    @Override
    public void advance() {
        listing.requestNextPage();
    }

    @Override
    public void pageReceived(List<StreamSummary> streams, boolean forgotten) {
        for (StreamSummary summary : streams) {
            // If an incomplete pass has delayed the start, messages published since the subscription opened may be
            // skipped too. The subscriber must then be told that it may have missed messages.
            position.owesNotice |= hadIncompletePass && summary.micros() >= openedMicros;
            Bookmark bookmark = position.recordListed(summary, 0);
            if (bookmark != null) {
                bookmark.processedUpTo = bookmark.highestKnown;
            }
            // Keep more candidates than a position can hold. If there are too many topics, the subscription then
            // fails instead of silently omitting some.
            if (keepsNewest && candidates.size() <= 2 * ReadPosition.BOOKMARKS_MAX) {
                candidates.merge(summary.stream(), summary, BacklogSkipper::moreAccurate);
            }
        }
        if (candidates.size() > ReadPosition.BOOKMARKS_MAX) {
            Collection<StreamSummary> newest = newestPerTopic();
            candidates.clear();
            newest.forEach(summary -> candidates.put(summary.stream(), summary));
        }
        position.compact(0, _ -> false);
        position.makeRoom(_ -> false);
    }

    private static StreamSummary moreAccurate(StreamSummary one, StreamSummary other) {
        if (one.last() != other.last()) {
            return one.last() > other.last() ? one : other;
        }
        return one.stamp() != 0 && (other.stamp() == 0 || one.stamp() < other.stamp()) ? one : other;
    }

    /** Compares stamps or, if either message has no stamp, the publication times. */
    private static boolean isNewer(StreamSummary one, StreamSummary other) {
        return Math.min(one.stamp(), other.stamp()) == 0 ? one.micros() > other.micros() : one.stamp() > other.stamp();
    }

    private Collection<StreamSummary> newestPerTopic() {
        Map<String, StreamSummary> newest = new TreeMap<>();
        for (StreamSummary summary : candidates.values()) {
            newest.merge(summary.stream().topic(), summary, (one, other) -> isNewer(one, other) ? one : other);
        }
        return newest.values();
    }

    @Override
    public void passEnded(boolean complete) {
        List<KnownStore> pending = listing.pendingStores();
        boolean moreStoresMayAppear = keepsNewest && context.mayHaveUndiscoveredStores(position.key, openedNanos);
        if (!complete
                && (moreStoresMayAppear
                        || pending.stream().anyMatch(context::isResponsive)
                        || pending.size()
                                == context.catalog.storesOf(position.key).size())) {
            hadIncompletePass = true;
            return;
        }
        for (StreamSummary summary : newestPerTopic()) {
            if (position.conflictingBookmark(summary.stream()) != null) {
                position.owesNotice |= position.noteConflict(summary.stream());
                continue;
            }
            Bookmark bookmark = position.touchBookmark(summary.stream(), 0);
            bookmark.highestKnown = Math.max(bookmark.highestKnown, summary.last());
            Removed removed = summary.removed();
            // Leave the newest message to be delivered. If it was purged, skip it so that it does not count as missed.
            bookmark.processedUpTo =
                    bookmark.highestKnown - (removed != null && removed.purged() >= bookmark.highestKnown ? 0 : 1);
            bookmark.closed |= summary.closed();
        }
        cancel();
        done.run();
    }
}
