/** {@code bench fetch}: downloads, sends and image pulls on loopback, with the real commands, each compared with a baseline. */
@NullMarked
package dev.banyan.bench.live.fetch;

import org.jspecify.annotations.NullMarked;
