/** Threads, files, buffers and the disk budget. It knows neither the network nor any feature. */
@NullMarked
package dev.banyan.overlay.base;

import org.jspecify.annotations.NullMarked;
