/** Plans faults from a seed and injects them. A fault may affect only the run's processes, disks and networks. */
@NullMarked
package dev.banyan.bench.chaos.fault;

import org.jspecify.annotations.NullMarked;
