/** Plans faults from a seed and injects them. A fault must affect only the run's processes, disks and networks. */
@NullMarked
package dev.banyan.bench.chaos.fault;

import org.jspecify.annotations.NullMarked;
