/**
 * {@code bench fanout}: throughput, latency and CPU time of one publisher and many subscribers, with Banyan and with other systems.
 *
 * <p>A <i>contestant</i> is a system under test, a <i>turn</i> is its warm-up and one measurement window, and a
 * <i>round</i> is one turn of each contestant. Systems that need additional libraries are not in this package; the
 * Maven profile {@code peers} builds them.
 */
@NullMarked
package dev.banyan.bench.live.fanout;

import org.jspecify.annotations.NullMarked;
