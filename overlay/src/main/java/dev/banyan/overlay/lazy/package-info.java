/** Starts features on first use. Every shell may use it; it knows no feature. */
@NullMarked
package dev.banyan.overlay.lazy;

import org.jspecify.annotations.NullMarked;
