/**
 * Threading utilities: the library's shared threads, which end when the last node stops; lazy start of features; and
 * the threads for the application's listeners, which may block.
 */
@NullMarked
package dev.banyan.overlay.base.threads;

import org.jspecify.annotations.NullMarked;
