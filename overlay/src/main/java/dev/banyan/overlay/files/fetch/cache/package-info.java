/**
 * The content cache on disk: entries by cache key, their chunk digests and labels (metadata files), and eviction. This
 * package contacts neither origin servers nor other members.
 */
@NullMarked
package dev.banyan.overlay.files.fetch.cache;

import org.jspecify.annotations.NullMarked;
