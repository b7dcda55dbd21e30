/**
 * The HTTP client for origins: proxies, TLS, redirects, retries and range requests. Knows neither the cache nor the group.
 */
@NullMarked
package dev.banyan.overlay.files.fetch.origin;

import org.jspecify.annotations.NullMarked;
