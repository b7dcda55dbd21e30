/** {@code bench fetch}: downloads, sends and image pulls on loopback, with the real commands, each next to its baseline. */
@NullMarked
package dev.banyan.bench.live.fetch;

import org.jspecify.annotations.NullMarked;
