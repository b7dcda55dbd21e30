/**
 * Proxies: their URLs, the hosts that bypass them, and the HTTP CONNECT exchange.
 *
 * <p>This package selects the proxy for a target from settings and environment variables, and parses the proxy's response. It
 * does not handle TLS, links or downloads. No error message and no {@code toString} contains a password.
 */
@NullMarked
package dev.banyan.overlay.net.proxy;

import org.jspecify.annotations.NullMarked;
