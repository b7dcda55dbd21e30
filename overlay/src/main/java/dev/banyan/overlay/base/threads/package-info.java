/**
 * The library's threads, which end with the last node; features that start on first use; and the application's
 * listeners, which run on threads where they may block.
 */
@NullMarked
package dev.banyan.overlay.base.threads;

import org.jspecify.annotations.NullMarked;
