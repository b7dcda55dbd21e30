/**
 * Bounds, in number and in time, the connections that a listening port has accepted but not yet authenticated.
 *
 * <p>{@link dev.banyan.overlay.net.admission.PendingConnections} decides which connection to close when a port is full. The link port
 * uses it directly. Pekko binds the control port and the admin port, so a {@link
 * dev.banyan.overlay.net.admission.PortGate} applies that decision there. This package also enables TCP keepalive on
 * Pekko's connections.
 *
 * <p>This package must not authenticate peers or interpret their messages.
 */
@NullMarked
package dev.banyan.overlay.net.admission;

import org.jspecify.annotations.NullMarked;
