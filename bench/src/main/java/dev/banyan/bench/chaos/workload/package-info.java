/** The clients of a run, one class for each feature. A client records a wrong result like a correct one. */
@NullMarked
package dev.banyan.bench.chaos.workload;

import org.jspecify.annotations.NullMarked;
