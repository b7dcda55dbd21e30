/** Tests of the benchmark harness. */
@NullMarked
package dev.banyan.bench.harness;

import org.jspecify.annotations.NullMarked;
