/** HTTP URLs, for proxies and downloads. Pure. */
@NullMarked
package dev.banyan.overlay.net.url;

import org.jspecify.annotations.NullMarked;
