/**
 * Bounds, in number and in time, the connections that a listening port has accepted but not yet authenticated.
 *
 * <p>{@link dev.banyan.overlay.net.admission.PendingConnections} decides which connection to close when a port is full. The link port
 * uses it directly. Pekko binds the control port and the admin port, so a {@link dev.banyan.overlay.net.admission.PortGate} applies it there.
 * The same hook enables TCP keepalive on the connections of Pekko.
 *
 * <p>Must not be here: how a peer is authenticated, or what it says afterwards.
 */
@NullMarked
package dev.banyan.overlay.net.admission;

import org.jspecify.annotations.NullMarked;
