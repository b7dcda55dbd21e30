/**
 * The transport between two nodes: framing, the handshake, failure detection, and resource limits that protect a node
 * from its peers. The frame types and payloads of higher layers are opaque here. This package does not choose peers, access
 * the disk or use actors.
 *
 * <p>Every callback of a link runs on that link's event loop. Nothing here blocks or locks on the data path.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Link <dd>A TCP connection between two nodes that has completed its handshake. It carries frames.
 *   <dt>Dialler, acceptor <dd>The dialler opens the connection and sends a HELLO. The acceptor responds with a WELCOME,
 *       or with a REFUSED. A graceful close ends with a BYE.
 *   <dt>Tree link <dd>The link between a parent and a child in a group's tree. It carries live streams.
 *   <dt>Bulk link <dd>A link that carries the chunks of one file transfer. Only bulk links are rate-limited.
 *   <dt>Mail link <dd>A link that carries control messages between any two nodes.
 *   <dt>Data frame, control frame <dd>A data frame carries a chunk or bytes of a live stream. A control frame carries a
 *       protocol message.
 *   <dt>Dial-back <dd>A mail link that only tests whether a joining node is reachable or behind NAT.
 *   <dt>Enrolment <dd>A request for a certificate, by a machine that has none, on the port that accepts links.
 *   <dt>Incarnation <dd>The part of a node's ID that increases when the node restarts or rejoins a group.
 *   <dt>Full rate, idle <dd>A link at the full rate pings regularly. An idle link sends infrequent keep-alives instead.
 *   <dt>Starved <dd>Short of CPU time. The links of a starved node ping less often and have longer timeouts.
 *   <dt>Turn <dd>One iteration of an event loop, in which it reads its sockets and then runs queued tasks.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.net.link;

import org.jspecify.annotations.NullMarked;
