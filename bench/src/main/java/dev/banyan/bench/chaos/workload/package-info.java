/** The clients of a run, one class for each feature. A client records results without judging them. */
@NullMarked
package dev.banyan.bench.chaos.workload;

import org.jspecify.annotations.NullMarked;
