package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a subscription to stored topics: for each store, the revision up to which its changed streams have been listed, and a
 * {@link Bookmark} for each unfinished stream. Dropping a processed stream's bookmark can cause a duplicate, but never
 * a loss. Uses no clock and no I/O.
 */
final class ReadPosition {
    static final int VERSION = 1;

    /** With more bookmarks than this, those of processed streams are dropped even if the streams are not closed. */
    static final int BOOKMARKS_MAX = 200_000;

    private static final int STORE_CURSORS_MAX = 1024;

    /** A suffix that no node name has. */
    private static final String UNVERIFIED_SUFFIX = "/unverified";

    /**
     * The progress of listing one store. Unrelated to the application's {@link ReplayCursor}.
     *
     * @param forgotten the {@link StoreMessage.Page#forgottenRevision} that has been accounted for
     * @param epoch the {@link StoreMessage.Page#epoch} at the last {@link ReadPosition#confirmEpochs}; null before that
     */
    record StoreCursor(
            long store,
            long revision,
            long forgotten,
            @Nullable StoreEpoch epoch) {}

    /** The stored form of a {@link Bookmark}; {@code early} is its {@code beforeStartTime}. */
    record SavedBookmark(StreamKey stream, long done, long known, boolean closed, boolean early) {}

    record SavedStart(PublisherId publisher, long done) {}

    /** The content of a durable subscriber's file. In files of release 0.2.0, {@code listedStamp} is absent and reads as 0. */
    record Saved(
            int version,
            String key,
            long sinceMicros,
            boolean owesNotice,
            List<SavedStart> starts,
            List<StoreCursor> cursors,
            List<SavedBookmark> bookmarks,
            List<FinishedPublishers.Block> finished,
            long listedStamp) {}

    final String key;
    final long sinceMicros;

    /**
     * The start time for topics that no node stores. Equals {@code sinceMicros} unless {@link #after} replaced that.
     */
    long unstoredSinceMicros;

    /** Stored messages up to this stamp are unwanted, except those of publishers with a start number; 0 for none. */
    long skipUpToStamp;

    /** Every message up to this stamp has been listed, and so has a bookmark unless it is processed. */
    long listedStamp;

    /** The highest clock that a store has reported. */
    long latestClock;

    /** Whether the application has yet to acknowledge a notice that it may have missed messages. */
    boolean owesNotice;

    /** Whether this position has changed since it was saved. */
    boolean dirty;

    /** Whether this node limits who may publish or store a topic or pattern; see {@link StoreHost#restricts}. */
    Predicate<String> isRestricted = _ -> false;

    /** The start number of a publisher: the message number after which its stream is read. */
    private final Map<PublisherId, Long> starts;

    private final Map<Long, StoreCursor> cursors = new LinkedHashMap<>();
    /** The latest epochs of the stores that have a {@link StoreCursor}. */
    private final Map<Long, StoreEpoch> epochs = new HashMap<>();

    private final Map<PublisherId, Bookmark> bookmarks = new LinkedHashMap<>();
    private final FinishedPublishers finished = new FinishedPublishers();

    ReadPosition(String key, long sinceMicros, Map<PublisherId, Long> starts) {
        this.key = key;
        this.sinceMicros = sinceMicros;
        this.starts = starts;
        this.unstoredSinceMicros = sinceMicros;
    }

    /** Returns the position after a cursor. For stored topics, the cursor's start time replaces this position's. */
    ReadPosition after(ReplayCursor cursor) {
        ReadPosition position = new ReadPosition(key, cursor.sinceMicros(), starts);
        position.unstoredSinceMicros = sinceMicros;
        position.skipUpToStamp = cursor.stamp();
        position.listedStamp = cursor.stamp();
        return position;
    }

    boolean hasStart(PublisherId publisher) {
        return starts.containsKey(publisher);
    }

    static ReadPosition restore(Saved saved) {
        ReadPosition position = new ReadPosition(
                saved.key(),
                saved.sinceMicros(),
                saved.starts().stream().collect(Collectors.toMap(SavedStart::publisher, SavedStart::done)));
        position.owesNotice = saved.owesNotice();
        position.listedStamp = saved.listedStamp();
        saved.cursors().forEach(cursor -> position.cursors.put(cursor.store(), cursor));
        for (SavedBookmark savedBookmark : saved.bookmarks()) {
            Bookmark bookmark = position.touchBookmark(savedBookmark.stream(), 0);
            bookmark.processedUpTo = savedBookmark.done();
            bookmark.highestKnown = savedBookmark.known();
            bookmark.closed = savedBookmark.closed();
            bookmark.beforeStartTime = savedBookmark.early();
        }
        saved.finished().forEach(position.finished::addAll);
        position.dirty = false;
        return position;
    }

    Saved toSaved() {
        return new Saved(
                VERSION,
                key,
                sinceMicros,
                owesNotice,
                starts.entrySet().stream()
                        .map(start -> new SavedStart(start.getKey(), start.getValue()))
                        .toList(),
                List.copyOf(cursors.values()),
                bookmarks.values().stream()
                        .map(bookmark -> new SavedBookmark(
                                bookmark.stream,
                                bookmark.processedUpTo,
                                bookmark.highestKnown,
                                bookmark.closed,
                                bookmark.beforeStartTime))
                        .toList(),
                finished.blocks(),
                listedStamp);
    }

    Collection<Bookmark> bookmarks() {
        return bookmarks.values();
    }

    @Nullable
    Bookmark find(PublisherId publisher) {
        return bookmarks.get(publisher);
    }

    /**
     * Returns the bookmark of a stream, and makes it the most recent one. A new bookmark starts after the publisher's
     * start number, if there is one, or else after {@code lastUnwanted}.
     */
    Bookmark touchBookmark(StreamKey stream, long lastUnwanted) {
        Bookmark bookmark = bookmarks.remove(stream.publisher());
        if (bookmark == null) {
            bookmark = new Bookmark(stream);
            bookmark.processedUpTo = starts.getOrDefault(stream.publisher(), lastUnwanted);
            bookmark.beforeStartTime = sinceMicros != StoreMessage.ANY_TIME && !starts.containsKey(stream.publisher());
        }
        bookmarks.put(stream.publisher(), bookmark);

        dirty = true;
        return bookmark;
    }

    boolean isFinished(PublisherId publisher) {
        return !bookmarks.containsKey(publisher) && finished.contains(publisher);
    }

    /** Whether a stream is not wanted, because it is finished or {@linkplain #conflictingBookmark conflicts} with a stream that has a bookmark. */
    boolean excludes(StreamKey stream) {
        return bookmarks.containsKey(stream.publisher())
                ? conflictingBookmark(stream) != null
                : isFinished(stream.publisher()) || finished.contains(finishedId(stream));
    }

    /** Returns the bookmark of another topic with the same publisher. A publisher has one topic, so a member has forged one of the two streams. */
    @Nullable
    Bookmark conflictingBookmark(StreamKey stream) {
        Bookmark bookmark = bookmarks.get(stream.publisher());
        return bookmark == null || bookmark.stream.topic().equals(stream.topic()) ? null : bookmark;
    }

    /** Returns true the first time that a {@linkplain #conflictingBookmark conflicting bookmark} keeps a restricted stream from being delivered. */
    boolean noteConflict(StreamKey stream) {
        Bookmark conflicting = conflictingBookmark(stream);
        if (conflicting == null || conflicting.conflictReported || !isRestricted.test(stream.topic())) {
            return false;
        }
        conflicting.conflictReported = true;
        return true;
    }

    /**
     * The ID under which a stream is recorded as finished. If the key also matches restricted topics, an unrestricted
     * stream gets a separate ID. Otherwise, any member could forge an unrestricted stream with a restricted stream's
     * publisher, and so mark the restricted stream as finished.
     */
    private PublisherId finishedId(StreamKey stream) {
        PublisherId publisher = stream.publisher();
        return isRestricted.test(key) && !isRestricted.test(stream.topic())
                ? new PublisherId(publisher.node() + UNVERIFIED_SUFFIX, publisher.life(), publisher.number())
                : publisher;
    }

    /** Records a stream that a store has listed. Returns null if the stream is {@linkplain #excludes excluded}. */
    @Nullable
    Bookmark recordListed(StreamSummary summary, long lastUnwanted) {
        if (excludes(summary.stream())) {
            return null;
        }
        Bookmark bookmark = touchBookmark(summary.stream(), lastUnwanted);
        bookmark.closed =
                summary.last() > bookmark.highestKnown ? summary.closed() : bookmark.closed || summary.closed();
        bookmark.highestKnown = Math.max(bookmark.highestKnown, summary.last());
        return bookmark;
    }

    private StoreCursor storeCursor(long store) {
        return cursors.getOrDefault(store, new StoreCursor(store, 0, 0, null));
    }

    StoreMessage.ListStreams nextPageRequest(long store, boolean withContent) {
        return new StoreMessage.ListStreams(
                List.of(key), storeCursor(store).revision(), sinceMicros, starts.keySet(), withContent);
    }

    /** Skips the streams that have not changed since {@link #skipUpToStamp}. The revisions of a store are stamps. */
    void startListing(KnownStore store) {
        if (skipUpToStamp > 0) {
            cursors.putIfAbsent(store.id(), new StoreCursor(store.id(), skipUpToStamp, 0, null));
        }
    }

    /** Moves past a page, and returns whether the store has forgotten streams that this subscription may have wanted. */
    boolean advance(long store, StoreMessage.Page page) {
        StoreCursor before = storeCursor(store);
        StoreCursor after = new StoreCursor(store, page.revision(), page.forgottenRevision(), before.epoch());
        epochs.put(store, page.epoch());
        latestClock = Math.max(latestClock, page.clock());
        dirty |= !after.equals(before);
        cursors.remove(store);
        cursors.put(store, after);
        if (cursors.size() > STORE_CURSORS_MAX) {
            cursors.remove(cursors.keySet().iterator().next());
            epochs.keySet().retainAll(cursors.keySet());
        }
        return page.forgottenRevision() > Math.max(before.revision(), before.forgotten())
                && page.forgottenMicros() >= sinceMicros;
    }

    /** Whether a store has recorded messages without a break from {@link #confirmEpochs} to its latest listing. */
    boolean hasRecordedThroughout(long store) {
        StoreEpoch confirmed = storeCursor(store).epoch();
        return confirmed != null && confirmed.equals(epochs.get(store));
    }

    /** The number of a store's outages between the last {@link #confirmEpochs} and its latest listing; empty if either epoch is unknown. */
    OptionalLong newOutagesOf(long store) {
        StoreEpoch confirmed = storeCursor(store).epoch();
        StoreEpoch latest = epochs.get(store);
        return confirmed == null || latest == null
                ? OptionalLong.empty()
                : OptionalLong.of(Math.abs(latest.outages() - confirmed.outages()));
    }

    /** Accepts the stores' latest epochs. Call once any messages that they missed have been listed or reported. */
    void confirmEpochs() {
        epochs.forEach((store, epoch) -> {
            StoreCursor before = storeCursor(store);
            dirty |= !epoch.equals(before.epoch());
            cursors.put(store, new StoreCursor(store, before.revision(), before.forgotten(), epoch));
        });
    }

    /** Drops the listing progress of all stores except the given ones, and returns whether any was dropped. */
    boolean forgetStoresExcept(List<KnownStore> stores) {
        boolean changed =
                cursors.keySet().retainAll(stores.stream().map(KnownStore::id).collect(Collectors.toSet()));
        epochs.keySet().retainAll(cursors.keySet());
        dirty |= changed;
        return changed;
    }

    /** Moves closed, processed streams to the compact {@link FinishedPublishers}, while more than {@code keep} bookmarks remain. */
    void compact(int keep, Predicate<Bookmark> inUse) {
        dropProcessed(keep, bookmark -> bookmark.closed && !inUse.test(bookmark));
    }

    /** Above {@link #BOOKMARKS_MAX}, drops the bookmarks of processed streams. Returns whether the rest are within that limit. */
    boolean makeRoom(Predicate<Bookmark> inUse) {
        if (bookmarks.size() > BOOKMARKS_MAX) {
            compact(0, inUse);
            dropProcessed(BOOKMARKS_MAX * 9 / 10, inUse.negate());
        }
        return bookmarks.size() <= BOOKMARKS_MAX;
    }

    private void dropProcessed(int keep, Predicate<Bookmark> dispensable) {
        for (Iterator<Bookmark> oldest = bookmarks.values().iterator(); bookmarks.size() > keep && oldest.hasNext(); ) {
            Bookmark bookmark = oldest.next();
            if (bookmark.processedUpTo >= bookmark.highestKnown && dispensable.test(bookmark)) {
                oldest.remove();
                if (bookmark.closed) {
                    finished.add(finishedId(bookmark.stream));
                }
                dirty = true;
            }
        }
    }

    /** The number of known messages that are not processed. */
    long lag() {
        return bookmarks.values().stream()
                .mapToLong(bookmark -> Math.max(0, bookmark.highestKnown - bookmark.processedUpTo))
                .sum();
    }
}
