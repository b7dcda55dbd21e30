/**
 * Refuses <em>older nodes</em>, which run a release before 0.3.0. Most of them speak protocol version 5, as 0.3.0 does, and their handshakes and
 * discovery probes are the same. Older nodes are therefore recognised by how they behave.
 *
 * <p>Peers of protocol version 6 are never tested, and a peer that cannot be tested is accepted. When support for version 5 ends, delete this
 * package, its callers and {@code link.RefusedPeers}.
 */
@NullMarked
package dev.banyan.overlay.net.baseline;

import org.jspecify.annotations.NullMarked;
