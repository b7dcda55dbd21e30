/**
 * {@code bench fanout}: throughput, latency and CPU time of one publisher and many subscribers, with Banyan and with other systems.
 *
 * <p>Must not be here: systems that need libraries of their own. The Maven profile {@code peers} builds those.
 */
@NullMarked
package dev.banyan.bench.live.fanout;

import org.jspecify.annotations.NullMarked;
