package dev.banyan.overlay.topicstore;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Moves a new position past all that is stored, except perhaps the newest message of each topic. It uses numbers, so a slow clock cannot hide a new message. */
final class StartBaseline implements StoreListing.Owner {
    private final StoreContext context;
    private final ReadPosition position;
    private final boolean keepsNewest;
    private final Runnable done;
    private final StoreListing listing;
    private final long openedMicros;
    private final Map<String, StreamSummary> newest = new TreeMap<>();
    private boolean waited;

    StartBaseline(StoreContext context, ReadPosition position, boolean keepsNewest, Runnable done) {
        this.context = context;
        this.position = position;
        this.keepsNewest = keepsNewest;
        this.done = done;
        this.openedMicros = TimeUnit.MILLISECONDS.toMicros(context.host.millis());
        this.listing = new StoreListing(context, position, false, this);
    }

    void cancel() {
        listing.cancel();
    }

    void storesChanged() {
        listing.hurry();
    }

    @Override
    public void advance() {
        listing.next();
    }

    @Override
    public void listed(List<StreamSummary> streams, boolean forgotten) {
        for (StreamSummary summary : streams) {
            // The application subscribed before these messages were published, and expects them.
            position.owesNotice |= waited && summary.micros() >= openedMicros;
            Bookmark bookmark = position.listed(summary, 0);
            if (bookmark != null) {
                bookmark.done = bookmark.known;
            }
            // One more than a position can hold, so that the subscription fails instead of omitting topics.
            if (keepsNewest && newest.size() <= ReadPosition.BOOKMARKS_MAX) {
                newest.merge(
                        summary.stream().topic(), summary, (one, other) -> one.micros() > other.micros() ? one : other);
            }
        }
        position.compact(bookmark -> false);
        position.makeRoom(bookmark -> false);
    }

    @Override
    public void passEnded(boolean complete) {
        List<KnownStore> unlisted = listing.unlisted();
        if (!complete
                && (unlisted.stream().anyMatch(KnownStore::online)
                        || unlisted.size() == context.catalog.of(position.key).size())) {
            waited = true;
            return;
        }
        for (StreamSummary summary : newest.values()) {
            Bookmark bookmark = position.bookmark(summary.stream(), 0);
            bookmark.known = Math.max(bookmark.known, summary.last());
            bookmark.done = bookmark.known - 1;
            bookmark.closed |= summary.closed();
        }
        cancel();
        done.run();
    }
}
