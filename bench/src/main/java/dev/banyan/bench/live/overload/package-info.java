/**
 * {@code bench overload}: the memory use of a publisher's node whose children are slow or frozen.
 */
@NullMarked
package dev.banyan.bench.live.overload;

import org.jspecify.annotations.NullMarked;
