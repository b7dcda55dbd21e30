/** Limits how often a warning is repeated. Every package may use it; it has no clock and no logger. */
@NullMarked
package dev.banyan.overlay.warning;

import org.jspecify.annotations.NullMarked;
