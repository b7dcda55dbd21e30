/**
 * Proxies: their URLs, the hosts that bypass them, and the HTTP CONNECT exchange.
 *
 * <p>Flows in: settings, environment variables, and a proxy's response. Flows out: the proxy for a target, and whether it has opened a tunnel.
 * Must not be here: TLS, links and downloads. No message and no {@code toString} contains a password.
 */
@NullMarked
package dev.banyan.overlay.net.proxy;

import org.jspecify.annotations.NullMarked;
