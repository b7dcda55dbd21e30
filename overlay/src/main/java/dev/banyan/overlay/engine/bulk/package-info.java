/**
 * The engine that transfers files and directories to the members of a group. Its decisions are made by two cores:
 * {@code transfer} exchanges the chunks of one transfer, and {@code coordinator} announces transfers and collects their
 * results.
 *
 * <p>This package is the shell of {@code transfer}. A {@link dev.banyan.overlay.engine.bulk.TransferActor} is given
 * links, and the content to send or the directory to receive into. It sends frames and reports progress, but does not
 * choose chunks or peers, or maintain the tree. It runs on one event loop and needs no locks. Blocking work runs on the
 * disk pool, which sends its results to the actor.
 *
 * <p>All subpackages use these terms:
 *
 * <dl>
 *   <dt>Core, shell<dd>A core is a pure state machine: it takes inputs with the current time, and returns effects. Its
 *       shell executes the effects, and performs all I/O. A method {@code nextWakeNanos} returns when the next update
 *       is due, or {@code TreeProtocol.NEVER}.
 *   <dt>Run<dd>The life of a transfer's actor from its start or restart until it fails or stops.
 *   <dt>Source<dd>The member that sends a transfer. The members flood the transfer's header along the group's tree in
 *       an announcement, which also carries the content if the file is small (inline).
 *   <dt>Result<dd>A member's progress or final state. It is settled once it is final and the member's hook, the program
 *       that it runs for a received file, has ended. All results together form the outcome.
 *   <dt>Offer<dd>A transfer that members can still join, especially a finished one. Withdrawal ends an offer early.
 *   <dt>Selection<dd>A set of recipients that is too large for the announcement, which carries only its size and
 *       selector.
 *   <dt>Piped input<dd>Content that the source sends while still reading it from a pipe. Until the input ends, the header
 *       states an upper bound of its length.
 *   <dt>Download<dd>A transfer of content that the source obtains from an origin, a server outside the group. A cache
 *       key identifies the content. The transfer is open: any member can join it. A preload is a download that also
 *       names recipients.
 *   <dt>Manifest<dd>The list of a directory's entries, with which the directory's content begins.
 *   <dt>Supply<dd>A transfer of a stored version of a directory to members that have requested it.
 *   <dt>Dry run<dd>A transfer of digests only, in which each recipient reports how many bytes it would need.
 *   <dt>Bulk link<dd>A connection that carries the chunks of one transfer.
 *   <dt>Digest page<dd>The SHA-256 digests of consecutive chunks, which are sent ahead of those chunks.
 *   <dt>Have-map<dd>The list of the chunks and digest pages that a member has.
 *   <dt>Stripe<dd>Every n-th chunk of the content. Each stripe is distributed along its own tree.
 *   <dt>Roster<dd>The root's list of the members in the group's tree.
 *   <dt>Plan<dd>The trees of all stripes, which the root computes from the roster. A member's seat in the plan names
 *       its parent in each stripe, and a backup replaces a lost parent. A route is one member's part of a plan.
 *   <dt>Relay<dd>A member that forwards chunks. An extra relay is not a recipient. A pure relay cannot store the file,
 *       and only forwards chunks from memory.
 *   <dt>Upstream, push<dd>A stripe's upstream is the peer that pushes that stripe's chunks to this node, without a request for
 *       each. This node is then that peer's downstream.
 *   <dt>Pull<dd>A low-priority request for a chunk. Pull peers are additional members that a node dials for pulls.
 *   <dt>Window, credit<dd>The window bounds the bytes that are received but not yet stored. A node divides it among its
 *       links as credit, the bytes that a peer may send. Pulled chunks need no credit.
 *   <dt>Site<dd>A set of members that share a fast network, such as a data centre. A remote peer is in another site.
 *   <dt>Slot<dd>A period in which one transfer on one node may use the whole cross-site limit of its site, in one
 *       direction.
 *   <dt>Partial copy<dd>The temporary file of an unfinished transfer, with a state file that lists its chunks. The
 *   commit renames a complete copy to its final path, the target.
 *   <dt>Hold-back<dd>Keeping peers from sending chunks that this node might find in its local data. It expires after
 *       {@code banyan.bulk.compare-patience} without progress.
 *   <dt>Delta, patch<dd>In a delta transfer, a recipient reuses the whole chunks that it finds in a previous version. A
 *       patch encodes the differences from a previous version, its base.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.engine.bulk;

import org.jspecify.annotations.NullMarked;
