/**
 * State tables and queries, as applications use them. The rules of replication and routing are in {@code state.core}.
 *
 * <dl>
 *   <dt>Entry</dt><dd>One member's value in one table. Only that member, the entry's owner, writes it.</dd>
 *   <dt>Life, number</dt><dd>The two parts of an entry's version; the highest version wins. The life starts as the owner's
 *       incarnation, and is raised to override older entries or a departure. The number counts the owner's writes.</dd>
 *   <dt>Tombstone</dt><dd>An entry without a value, which keeps a removed value from reappearing.</dd>
 *   <dt>Presence</dt><dd>An announcement that an owner has departed or returned, versioned by a stamp.</dd>
 *   <dt>Void</dt><dd>Invalidated by a presence, usually after the grace period for which a departed owner's entries
 *       are retained. The owner rewrites its void entries in a higher life; other members forget them.</dd>
 *   <dt>Comparison</dt><dd>A round of anti-entropy: two neighbours compare digests, and exchange the entries that differ.</dd>
 *   <dt>Bucket</dt><dd>One of 256 hash partitions of the owners. Each bucket has its own digest.</dd>
 *   <dt>Seal</dt><dd>An owner's signature of a batch of its entries, with its certificate chain.</dd>
 *   <dt>Floor</dt><dd>An entry's last signed version, which a member keeps after dropping the entry, to reject
 *   replays.</dd>
 *   <dt>Query</dt><dd>A request from one member, the asker, to the responders on all or some members. The wire format and
 *       the API call it a question, and call a response an answer.</dd>
 *   <dt>Wave</dt><dd>One broadcast of a query. Later waves address the members that have not responded.</dd>
 *   <dt>Host</dt><dd>The code that runs the state machine and executes its effects: a node's event loop, or the simulator.</dd>
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.engine.state;

import org.jspecify.annotations.NullMarked;
