/** Plans faults from a seed, and injects them. They may affect only the processes, disks and networks of the run. */
@NullMarked
package dev.banyan.bench.chaos.fault;

import org.jspecify.annotations.NullMarked;
