/**
 * The engine of publish/subscribe topics. This package is its I/O layer, the shell: one actor per group owns the
 * links and buffers, feeds inputs to the state machine in {@code live.core}, and executes that machine's effects. Received
 * bytes are forwarded unchanged, and message bodies are never read.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Stream <dd>The messages of one publisher on one topic: a byte sequence with the same offsets on every node.
 *   <dt>Log <dd>The bytes of a stream that a node stores. Each reader (a neighbour or a local subscription) has a
 *       cursor in it.
 *   <dt>Announcement, alias <dd>A node announces a stream to a neighbour under an alias, a number that identifies the
 *       stream on that link. A neighbour refuses an announcement with {@code Ignored}.
 *   <dt>Upstream, credit <dd>A node receives a stream from one neighbour, its upstream, and grants credit to that
 *       neighbour: the range of offsets that the neighbour may send.
 *   <dt>Window, stall <dd>The bytes that a log may hold beyond the lowest offset that a reader or member still needs. A
 *       stream stalls when its window is full.
 *   <dt>Pattern <dd>A topic name with wildcards.
 *   <dt>Report <dd>A child's atomic update of its subtree's members, subscriber counts and offsets. A positive count
 *       requests a topic or pattern, and 0 withdraws the request. The parent confirms a request once it has announced
 *       all matching streams.
 *   <dt>Low watermark, floor <dd>The offset up to which every subscribing member, unless departed, has received a
 *   stream; the code calls it the floor. The root computes it, and freezes it while waiting for members to attach.
 *   <dt>Acknowledgement, receipt <dd>The notice to a publisher that the low watermark has passed a message. The notice counts
 *       the subscribers and lists the departed members.
 *   <dt>Departed, evicted, demoted, excluded <dd>A member has departed if it is no longer waited for: it has left, was
 *       evicted after {@code banyan.live.orphan-grace} without a path to the root, or was demoted because it was too
 *       slow or missed messages. Readers are demoted likewise. A child is excluded if its whole subtree is demoted.
 *   <dt>Ready <dd>A subscription is ready once all existing streams of its topic are known. From then on, every missed
 *       message is reported as a gap or an interruption.
 *   <dt>Gap, interruption <dd>A gap notifies a subscription of a range of missing messages; an interruption, that it
 *       may have missed messages that cannot be identified.
 *   <dt>Closed, lost <dd>A stream is closed if its publisher ended it, and lost if the root ended it because the
 *       publisher is missing. A lost stream resumes if its publisher returns.
 *   <dt>Stream table, archive, offer <dd>When the root sends {@code Forget}, an ended stream moves from the table of
 *       active streams to the archive. There, neighbours are offered the stream and can fetch it until
 *       {@code banyan.live.retain} has elapsed.
 *   <dt>Touch, settle <dd>An input touches the streams and topics that it changes. The core then settles them: it
 *       updates their credit, deliveries and reports.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.engine.live;

import org.jspecify.annotations.NullMarked;
