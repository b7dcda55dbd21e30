/**
 * Durable topics: the stores, their repair, stored acknowledgements, and subscriptions that merge stored and live
 * messages. The parent package decodes messages and selects recipients. Unless a class says otherwise, it runs on
 * <em>the loop</em>, the serial executor {@link StoreHost#loop}. See also the glossary of {@link
 * dev.banyan.overlay.engine.live}.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Store <dd>A node that writes topics to {@code messages.db}. It is <em>listed</em> if {@code
 *       banyan.topic.stores} names it, <em>responsive</em> if it is online and has not kept failing for 10 s, and
 *       <em>awaited</em> until it has been offline or failing for {@code banyan.topic.store-wait}.
 *   <dt>Key <dd>A topic name, or a pattern encoded by {@code TopicFilter.key}. Idempotency keys are unrelated.
 *   <dt>Restricted topic <dd>A topic whose publishers or stores must be named in the configuration and must sign.
 *   <dt>Chunk <dd>Consecutive whole messages of one stream.
 *   <dt>Stamp, mark, log <dd>A stamp is a time of a store's logical clock. A mark states that a stream's messages up to
 *       a number existed at a stamp. The log is a store's sequence of marks, which defines the <em>stored order</em>.
 *       Classes that manage the database file also call SQLite's write-ahead log "the log".
 *   <dt>Revision, listing, pass <dd>A revision is the stamp of a store's last change to a stream. A listing returns the
 *       streams that changed after a revision, in pages. A pass fetches all pages from each online store.
 *       In subscriptions, <em>listed</em> describes the stores, streams and messages that a listing has covered.
 *   <dt>Position, bookmark <dd>A position is the progress of a subscription, with a bookmark per unfinished stream. A
 *       <em>durable name</em> saves it on disk.
 *   <dt>Cursor <dd>A point in the stored order that the application keeps, and from which it can resume on any node.
 *   <dt>Turn <dd>A range of one stream's messages in a subscription's delivery queue.
 *   <dt>Hole <dd>Messages that a store or a subscription lacks. It becomes a gap if no store can supply them.
 *   <dt>Purge, surplus <dd>A purge deletes the messages of a key up to a stamp. Surplus messages are those that exceed
 *       a retention rule's {@code max-messages}.
 *   <dt>Tombstone, forgotten <dd>A tombstone is the row of a stream whose messages are all deleted. The stream is
 *       forgotten when that row is deleted too.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.topic.store;

import org.jspecify.annotations.NullMarked;
