/**
 * The transport between two nodes: framing, the handshake, failure detection, and resource limits that protect a node
 * from its peers.
 *
 * <p>A link is one TCP connection. The dialler sends a {@link dev.banyan.overlay.net.link.handshake.Hello}, and the
 * acceptor responds with a welcome or a refusal. Both ends then exchange {@link dev.banyan.overlay.net.link.frame.Frame}s.
 * The types and payloads of higher layers are opaque here.
 *
 * <p>Callers dial peers, accept or refuse incoming links, and send payloads. This package reports incoming links,
 * received frames, round-trip times, suspected failures, and the end of each link with its cause. It does not choose
 * peers, access the disk or use actors.
 *
 * <p>Every callback of a link runs on that link's event loop. Nothing here blocks or locks on the data path.
 */
@NullMarked
package dev.banyan.overlay.net.link;

import org.jspecify.annotations.NullMarked;
