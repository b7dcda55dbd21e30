/**
 * {@code bench relay}: the CPU seconds per GB that a relay needs, compared with minimal relays on JDK channels and on Netty.
 * A <i>cell</i> is one combination of message size and fan-out. A <i>turn</i> is one measurement of a relay
 * implementation (contestant) in a cell.
 */
@NullMarked
package dev.banyan.bench.live.relay;

import org.jspecify.annotations.NullMarked;
