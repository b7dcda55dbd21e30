/**
 * File changes that survive a power failure, for all layers except the pure cores.
 *
 * <p>In: paths and content. Out: synced files and directories. Not here: file formats, and the decision what to store.
 */
@NullMarked
package dev.banyan.overlay.durable;

import org.jspecify.annotations.NullMarked;
