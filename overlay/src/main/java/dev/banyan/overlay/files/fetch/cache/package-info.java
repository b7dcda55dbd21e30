/**
 * The content cache on disk: entries by cache key, their chunk digests and labels, and eviction. Knows neither origins nor the group.
 */
@NullMarked
package dev.banyan.overlay.files.fetch.cache;

import org.jspecify.annotations.NullMarked;
