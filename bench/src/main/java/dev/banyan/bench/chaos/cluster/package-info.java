/** The nodes under test, with their hosts, disks and clocks. Other packages choose the operations and faults. */
@NullMarked
package dev.banyan.bench.chaos.cluster;

import org.jspecify.annotations.NullMarked;
