/**
 * Downloads through the group, which acts as a pull-through cache: serves clients from the cache, from a transfer or
 * from the origin. The rules are in {@code core}, HTTP is in {@code origin}, and the layout on disk is in {@code cache}.
 *
 * <p>All subpackages use the terms of {@link dev.banyan.overlay.engine.bulk}, and these:
 *
 * <dl>
 *   <dt>Client<dd>A program that requests content from this node. Its credentials are sent only to the origin.
 *   <dt>Check<dd>The request that authorizes a client at the origin and identifies the content, without downloading it.
 *   <dt>Validator<dd>A strong {@code ETag} or {@code Last-Modified} date, which proves that two bodies are equal.
 *   <dt>Cache key<dd>The name of shareable content on all members: its digest, or its URL, length and validator.
 *   <dt>Entry<dd>The files of one key in the cache. A pin exempts a set of entries from eviction.
 *   <dt>Claim, lease<dd>A member claims a key that it wants. The root looks the key up in all caches, and grants one
 *       member the lease to supply it. A grant is the lease's epoch; a higher one supersedes a lower.
 *   <dt>Join<dd>To obtain a shared copy, from the cache or from a transfer. A reader rejoins if that copy fails.
 *   <dt>Shared copy<dd>Content that is in this node's cache or is arriving there.
 *   <dt>Bypass<dd>A download for one client alone, without the cache and the group.
 *   <dt>Segment<dd>A byte range, cached and shared like a file, of content that is too large for the cache.
 *   <dt>Unsized content<dd>Content whose origin does not state its length. It is shared once it is complete.
 *   <dt>Blob<dd>Content that is named by its digest, such as a layer of an image.
 *   <dt>Bundle<dd>Several small blobs that share one lease and one transfer. The blobs are the bundle's parts.
 *   <dt>Hub<dd>A server with the API of the Hugging Face Hub.
 *   <dt>Stored blob<dd>A blob that the node has outside the cache, such as a layer of a pushed image.
 *   <dt>Preload<dd>A transfer of content to members' caches before their clients request it.
 *   <dt>Output file<dd>A local client's copy of a download, from which the node serves evicted segments.
 * </dl>
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.overlay.files.fetch;
