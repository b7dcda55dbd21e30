/** The clients of a chaos run. They record what they see, and leave it to the checker to find violations. */
@NullMarked
package dev.banyan.bench.chaos.workload;

import org.jspecify.annotations.NullMarked;
