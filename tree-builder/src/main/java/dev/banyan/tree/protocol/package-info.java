/**
 * The types that all tree protocols share: identities, the inputs, effects and messages of a state machine, and the
 * base classes of tree builders. This package must not contain the rules of one protocol, or use sockets, clocks or
 * actors.
 *
 * <h2>Glossary of the module</h2>
 * <dl>
 *   <dt>Host <dd>The code that runs a state machine, on a real node or in the simulator. It delivers inputs, executes
 *       effects in order, and makes no decisions.
 *   <dt>Tree builder <dd>A protocol that finds nearby members and offers them as candidate parents: {@code nice},
 *       {@code narada} or {@code planned}. The state machine in {@code attach} chooses the parent.
 *   <dt>Link, mail <dd>A link is the connection between a parent and a child; to dial is to open one. Mail
 *       is a control message between any two members.
 *   <dt>Slot, fan-out <dd>A slot is a parent's capacity for one child, and the fan-out is its number of slots for
 *       children that can relay (ordinary slots). A member without a free slot is full.
 *   <dt>Contacts, rendezvous <dd>The contacts are the members that the membership service lists, oldest first. The
 *       oldest is the rendezvous, which joining members ask first.
 *   <dt>Core node, edge node, seed <dd>A core node is a member of the Pekko cluster, and an edge node is not. A seed is
 *       a node that joining nodes ask for the members of a group.
 *   <dt>Rank, successor <dd>The member with the best {@link Rank} is the root. The next best is its successor, and
 *       takes over when the root fails or leaves.
 *   <dt>Root heartbeat, idle <dd>The root periodically sends a heartbeat ("beacon" in identifiers and settings) down
 *       the tree. A link without recent activity is idle, and carries heartbeats at less than the full rate.
 *   <dt>Site <dd>A set of nearby members, such as a data centre; see {@link Site}.
 *   <dt>Coordinate <dd>A Vivaldi network coordinate. The distance between two coordinates predicts a round-trip time.
 *   <dt>Starved, metered <dd>A node is starved while it is short of CPU time, and metered if its traffic is billed by
 *       volume.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.protocol;

import org.jspecify.annotations.NullMarked;
