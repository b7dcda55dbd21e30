/** HTTP URLs, for proxies and downloads. Performs no I/O. */
@NullMarked
package dev.banyan.overlay.net.url;

import org.jspecify.annotations.NullMarked;
