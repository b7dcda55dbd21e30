/** {@code bench fetch}: times Banyan's real download, send and image-pull commands on loopback, against baselines. */
@NullMarked
package dev.banyan.bench.live.fetch;

import org.jspecify.annotations.NullMarked;
