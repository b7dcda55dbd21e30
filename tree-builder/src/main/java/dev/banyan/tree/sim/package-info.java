/**
 * A discrete-event engine that runs pure state machines ({@link SimProcess}) in virtual time. The same seed and the
 * same calls give the same run in every JVM: the engine is single-threaded, uses one seeded generator, breaks ties by
 * sequence number, and depends on neither a clock nor hash order. This package must not use threads, sockets or
 * wall-clock time, nor know about trees, relays or files. Messages are opaque objects with a size.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Scenario <dd>The calling code, which starts nodes, injects faults and supplies invariants.
 *   <dt>Datagram, link <dd>Nodes communicate through datagrams, which may be lost, and links, which are simulated TCP
 *       connections with rate limits and bounded buffers.
 *   <dt>Dial, hello, welcome <dd>A dial is an attempt to open a link. The dialler sends a hello, and the peer responds
 *       with a welcome or a refusal.
 *   <dt>Frozen <dd>A frozen process is suspended, as by SIGSTOP, until it is thawed.
 *   <dt>Calm, quiescent <dd>In a calm (quiescent) network, every link message takes exactly the one-way delay; see
 *       {@link Simulation#isCalm}.
 *   <dt>Steady traffic <dd>Traffic at a constant rate, which is counted without simulating its messages.
 *   <dt>Trace hash <dd>A hash of all events of a run, by which two runs can be compared.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.sim;

import org.jspecify.annotations.NullMarked;
