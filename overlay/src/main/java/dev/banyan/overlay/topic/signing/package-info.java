/**
 * Signed topics: which nodes may publish, store and purge a topic, how a publisher signs batches of messages, and how a recipient verifies them.
 *
 * <p>In: the bytes of streams. Out: the same bytes with signatures, or only the authentic messages. Must not be here: how streams are relayed or stored.
 */
@NullMarked
package dev.banyan.overlay.topic.signing;

import org.jspecify.annotations.NullMarked;
