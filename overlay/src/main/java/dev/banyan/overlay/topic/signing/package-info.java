/**
 * Signed topics: the permissions to publish, store and purge, and the signing and verification of messages. Relaying
 * and storing belong to other packages.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Restricted <dd>A topic is restricted on a node that lists the topic's publishers in {@code banyan.topic.from}.
 *   <dt>Batch <dd>Consecutive messages with one signature, which is in the header of the last one.
 *   <dt>Held, authentic <dd>A message is held until its signature arrives, and authentic once that is verified.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.topic.signing;

import org.jspecify.annotations.NullMarked;
