/** The clients of a chaos run, one class per feature. A client records results without checking them. */
@NullMarked
package dev.banyan.bench.chaos.workload;

import org.jspecify.annotations.NullMarked;
