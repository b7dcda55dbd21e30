/**
 * The third-party contestants of {@code bench fanout} and {@code bench node}. Only the Maven profile {@code peers}
 * builds them, because they need further libraries.
 *
 * <p>Must not be here: any measuring code.
 */
@NullMarked
package dev.banyan.bench.live.peers;

import org.jspecify.annotations.NullMarked;
