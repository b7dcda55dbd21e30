/**
 * Runs the protocol state machines of a real node as one process of the discrete-event simulator. A simulated node
 * differs from a real one only in its shell, the layer that performs I/O. This package must not contain protocol rules,
 * sockets or clocks.
 *
 * <h2>Glossary</h2>
 * <p>The terms of {@link dev.banyan.overlay.net.link}, {@link dev.banyan.overlay.engine.live} and
 * {@link dev.banyan.overlay.engine.bulk} also apply.
 *
 * <dl>
 *   <dt>Scenario <dd>The code that drives a simulation, such as a test or {@code banyan simulate}.
 *   <dt>Index <dd>A node's number in the simulation. Unlike the node's ID, the index survives a restart.
 *   <dt>Core node, edge node, seed <dd>Core nodes learn of each other from the stand-in for Pekko Cluster. Edge nodes
 *       are outside that cluster, and join through core nodes, their seeds.
 *   <dt>Contacts <dd>The members that a node knows, and may probe when it looks for a parent.
 *   <dt>Builder <dd>The protocol that discovers nearby members as candidate parents.
 *   <dt>Quiescent, calm <dd>The state of a network without suspended nodes, loss, jitter, rate limits or links across a
 *       partition. Routine pings and heartbeats are then counted, but not simulated.
 *   <dt>Resting link <dd>A link of a quiescent network whose pings are skipped, because they would always succeed.
 *   <dt>Beacon <dd>A heartbeat that the root sends down the tree. On a quiescent network, nodes read the latest beacon
 *   from a shared object, the heartbeat stream, instead of receiving messages.
 * </dl>
 */
@NullMarked
package dev.banyan.sim;

import org.jspecify.annotations.NullMarked;
