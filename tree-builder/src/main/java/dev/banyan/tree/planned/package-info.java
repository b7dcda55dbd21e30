/**
 * A tree builder with a central planner. {@link Planned} is its state machine. It suits at most a few thousand members,
 * because the planner knows them all; each other member knows a constant number of peers. This package must not track
 * actual parents, children or tree links, or use clocks, sockets or its own sources of randomness.
 *
 * <p>The plan is only a hint. A member's candidate parents are the planned peers that respond to probes, and the
 * nearest peers that it has found by random probing. Without a planner, the tree therefore keeps working, with longer
 * delays.
 *
 * <h2>Glossary</h2> See also {@link dev.banyan.tree.protocol}.
 * <dl>
 *   <dt>Planner, roster <dd>The planner is the oldest member. Its roster lists the members that send it heartbeats,
 *       which carry their coordinates.
 *   <dt>Plan, epoch <dd>A plan is a low-delay tree over the roster, and the epoch is its sequence number. An
 *       incremental plan modifies the previous one.
 *   <dt>Place, planned peers <dd>A member's place, or position, in a plan names its planned peers: a parent and
 *       alternative parents.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.planned;

import org.jspecify.annotations.NullMarked;
