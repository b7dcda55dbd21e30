/**
 * {@code bench distribute}: the time to send a file from one host to many over links of a known rate, with Banyan and with other
 * systems. Hosts are network namespaces. {@code bench receive}: the CPU cost of a relay in such a transfer, on loopback.
 */
@NullMarked
package dev.banyan.bench.distribute;

import org.jspecify.annotations.NullMarked;
