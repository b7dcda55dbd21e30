/** Tests of the benchmark of a whole fleet. */
@NullMarked
package dev.banyan.bench.fleet;

import org.jspecify.annotations.NullMarked;
