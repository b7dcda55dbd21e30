/**
 * The node's disk space, across all features that store content: the reserve, the total limit, eviction, usage, and the index of stored content.
 *
 * <p>The features' file formats are not known here.
 *
 * <dl>
 *   <dt>Area
 *   <dd>The data of one feature. It consists of items: sets of files that are counted and removed together.
 *   <dt>Protected item
 *   <dd>An item that must not be removed now, for example because it is in use.
 *   <dt>Reserve
 *   <dd>The free space that the node leaves on each file system ({@code banyan.storage.reserve}).
 *   <dt>Limit
 *   <dd>The maximum total size of the node's content ({@code banyan.storage.limit}).
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.base.storage;

import org.jspecify.annotations.NullMarked;
