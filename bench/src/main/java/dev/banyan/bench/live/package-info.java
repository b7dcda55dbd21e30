/**
 * Statistics and message accounting for the benchmarks that run real processes. Each subpackage is one benchmark on the
 * {@link dev.banyan.bench.harness harness}.
 */
@NullMarked
package dev.banyan.bench.live;

import org.jspecify.annotations.NullMarked;
