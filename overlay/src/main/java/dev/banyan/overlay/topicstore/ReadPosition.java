package dev.banyan.overlay.topicstore;

import java.util.Collection;
import java.util.stream.Collectors;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import dev.banyan.overlay.PublisherId;
import java.util.List;
import java.util.LinkedHashMap;
import java.util.Iterator;

/**
 * The position of a subscription: for each store, the revision up to which it has been listed, and a {@link Bookmark} for each stream that is unfinished or
 * recent. Forgetting a finished stream can cause a duplicate, but never a loss. No clock, no IO.
 */
final class ReadPosition {
static final int VERSION = 1;

/** Finished streams are remembered in this number, because live retention may offer them again. */
static final int RECENT_MAX = 8192;

/** Beyond this, finished streams are forgotten even if some store has not listed them. */
static final int BOOKMARKS_MAX = 200_000;

private static final int CURSORS_MAX = 1024;

/**
 * The progress of listing one store.
 *
 * @param complete the revision at which a listing last reached the end; a stream that changes during a listing moves to a later page
 * @param forgotten the {@link StoreMessage.Page#forgottenRevision} that has been accounted for
 */
record StoreCursor(long store, long revision, long complete, long forgotten) {}

record SavedBookmark(StreamKey stream, long done, long known, boolean closed, boolean early) {}

record SavedStart(PublisherId publisher, long done) {}

/** The content of a durable subscriber's file. */
record Saved(int version, String key, long sinceMicros, boolean owesNotice, List<SavedStart> starts, List<StoreCursor> cursors, List<SavedBookmark> bookmarks) {}

final String key;
final long sinceMicros;

/** Whether the application has yet to process a notice of interruption. */
boolean owesNotice;

/** Whether it has changed since it was saved. */
boolean dirty;

private final Map<PublisherId, Long> starts;
private final Map<Long, StoreCursor> cursors = new LinkedHashMap<>();
private final Map<PublisherId, Bookmark> bookmarks = new LinkedHashMap<>();
private long pass;

ReadPosition(String key, long sinceMicros, Map<PublisherId, Long> starts) {
this.key = key;
this.sinceMicros = sinceMicros;
this.starts = starts;
}

static ReadPosition restore(Saved saved) {
ReadPosition position = new ReadPosition(saved.key(), saved.sinceMicros(), saved.starts().stream().collect(Collectors.toMap(SavedStart::publisher, SavedStart::done)));
position.owesNotice = saved.owesNotice();
saved.cursors().forEach(cursor -> position.cursors.put(cursor.store(), cursor));
for (SavedBookmark from : saved.bookmarks()) {
Bookmark bookmark = position.bookmark(from.stream(), 0);
bookmark.done = from.done();
bookmark.known = from.known();
bookmark.closed = from.closed();
bookmark.early = from.early();
}
position.dirty = false;
return position;
}

Saved save() {
return new Saved(VERSION, key, sinceMicros, owesNotice, starts.entrySet().stream().map(start -> new SavedStart(start.getKey(), start.getValue())).toList(), List.copyOf(cursors.values()), bookmarks.values().stream().map(mark -> new SavedBookmark(mark.stream, mark.done, mark.known, mark.closed, mark.early)).toList());
}

Collection<Bookmark> bookmarks() {
return bookmarks.values();
}

@Nullable Bookmark find(PublisherId publisher) {
return bookmarks.get(publisher);
}

/** Returns the bookmark of a stream, and makes it the most recent one. A new one starts after {@code unwanted}. */
Bookmark bookmark(StreamKey stream, long unwanted) {
Bookmark bookmark = bookmarks.remove(stream.publisher());
if (bookmark == null) {
bookmark = new Bookmark(stream);
bookmark.done = starts.getOrDefault(stream.publisher(), unwanted);
bookmark.early = sinceMicros != StoreMessage.ANY_TIME && !starts.containsKey(stream.publisher());
}
bookmarks.put(stream.publisher(), bookmark);
bookmark.pass = pass;
dirty = true;
return bookmark;
}

/** Records what a store has listed. Returns null for the copy of a stream that is finished and forgotten. */
@Nullable Bookmark listed(StreamSummary summary, long unwanted) {
if (find(summary.stream().publisher()) == null && summary.sourceStore() != 0 && cursor(summary.sourceStore()).complete() >= summary.sourceRevision()) {
return null;
}
Bookmark bookmark = bookmark(summary.stream(), unwanted);
bookmark.known = Math.max(bookmark.known, summary.last());
bookmark.closed |= summary.closed();
return bookmark;
}

private StoreCursor cursor(long store) {
return cursors.getOrDefault(store, new StoreCursor(store, 0, 0, 0));
}

StoreMessage.ListStreams nextPage(long store, boolean withContent) {
return new StoreMessage.ListStreams(List.of(key), cursor(store).revision(), sinceMicros, starts.keySet(), withContent);
}

/** Moves past a page, and returns whether the store has forgotten streams that this subscription may have wanted. */
boolean advance(long store, StoreMessage.Page page) {
StoreCursor before = cursor(store);
StoreCursor after = new StoreCursor(store, page.revision(), page.more() ? before.complete() : page.revision(), page.forgottenRevision());
dirty |= !after.equals(before);
cursors.remove(store);
cursors.put(store, after);
if (cursors.size() > CURSORS_MAX) {
cursors.remove(cursors.keySet().iterator().next());
}
return page.forgottenRevision() > Math.max(before.revision(), before.forgotten()) && page.forgottenMicros() >= sinceMicros;
}

/** Every store has been listed to its end, so none will list a closed stream again that it did not list in this pass. */
void passCompleted(Predicate<Bookmark> inUse) {
forget(RECENT_MAX, bookmark -> bookmark.closed && bookmark.pass < pass && !inUse.test(bookmark));
pass++;
}

/** Returns false if too many streams are unfinished. */
boolean makeRoom(Predicate<Bookmark> inUse) {
if (bookmarks.size() > BOOKMARKS_MAX) {
forget(BOOKMARKS_MAX - RECENT_MAX, inUse.negate());
}
return bookmarks.size() <= BOOKMARKS_MAX;
}

private void forget(int keep, Predicate<Bookmark> dispensable) {
for (Iterator<Bookmark> oldest = bookmarks.values().iterator(); bookmarks.size() > keep && oldest.hasNext(); ) {
Bookmark bookmark = oldest.next();
if (bookmark.done >= bookmark.known && dispensable.test(bookmark)) {
oldest.remove();
dirty = true;
}
}
}

/** The number of known messages that are not processed. */
long lag() {
return bookmarks.values().stream().mapToLong(bookmark -> Math.max(0, bookmark.known - bookmark.done)).sum();
}
}
