/**
 * Control messages between nodes of which at least one is an edge node: the I/O code that runs the pool of mail links and the seed protocol.
 *
 * <p>In: mail links, and the tree messages of this node's groups. Out: tree messages and introductions for these groups. Must not be here: protocol
 * rules, Pekko's cluster and remoting.
 */
@NullMarked
package dev.banyan.overlay.group.mail;

import org.jspecify.annotations.NullMarked;
