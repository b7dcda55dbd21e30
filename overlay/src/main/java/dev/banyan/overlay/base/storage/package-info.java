/**
 * The node's disk space, across all features that store content: the reserve, the total limit, eviction, usage, and the index of stored content.
 *
 * <p>In: requests for space, and each feature's list of its items. Out: claims, refusals and usage reports. Not here: the features' formats.
 */
@NullMarked
package dev.banyan.overlay.base.storage;

import org.jspecify.annotations.NullMarked;
