/**
 * Control messages between nodes: the I/O code that runs the pool of mail links and the seed protocol.
 *
 * <p>A mail link is a connection that carries such messages. This package sends the tree messages of this node's
 * groups, and delivers incoming ones and the seeds' introductions (lists of members to contact). It must not contain
 * protocol rules, or use Pekko's cluster or remoting.
 */
@NullMarked
package dev.banyan.overlay.group.mail;

import org.jspecify.annotations.NullMarked;
