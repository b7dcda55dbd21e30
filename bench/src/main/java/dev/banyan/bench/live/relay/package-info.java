/**
 * {@code bench relay}: the CPU seconds per GB that a relay needs, compared with minimal relays on JDK channels and on Netty.
 */
@NullMarked
package dev.banyan.bench.live.relay;

import org.jspecify.annotations.NullMarked;
