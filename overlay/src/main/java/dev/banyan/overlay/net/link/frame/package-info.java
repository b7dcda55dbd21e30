/**
 * The framing of a link: frame types, their limits for each kind of link, and the reasons for closing a link. This
 * package does not manage connections or interpret the payloads of higher layers.
 */
@NullMarked
package dev.banyan.overlay.net.link.frame;

import org.jspecify.annotations.NullMarked;
