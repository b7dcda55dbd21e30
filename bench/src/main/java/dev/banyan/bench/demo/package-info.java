/**
 * {@code banyan demo}: nodes in one JVM, with emulated delays between cities, send a real file while some of them are
 * killed. Like an application, it controls the nodes only through the public API of the overlay.
 */
@NullMarked
package dev.banyan.bench.demo;

import org.jspecify.annotations.NullMarked;
