/**
 * {@code bench distribute}: the time to send a file from one host to many over links of a known rate, with Banyan and with other
 * systems. Except on loopback, hosts run in network namespaces. {@code bench receive}: the CPU cost of a relay in such
 * a transfer, on loopback.
 *
 * <p>A <i>contestant</i> is a measured system, and its <i>crew</i> is its processes, one per host. A <i>peer</i> is a contestant
 * that Banyan is compared with. A <i>turn</i> is one transfer. The <i>bound</i> is the theoretical minimum time of a transfer.
 */
@NullMarked
package dev.banyan.bench.distribute;

import org.jspecify.annotations.NullMarked;
