/** Threads, files, buffers and the disk budget. This package depends neither on the network nor on any feature. */
@NullMarked
package dev.banyan.overlay.base;

import org.jspecify.annotations.NullMarked;
