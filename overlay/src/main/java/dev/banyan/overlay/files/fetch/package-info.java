/**
 * Downloads through the group, which acts as a pull-through cache: serves clients from the cache, from a transfer or from the origin.
 *
 * <p>In: requests of clients, and the transfers that carry downloaded content. Out: verified bytes, and calls to the transfer coordinator. Must not
 * be here: the rules, which are in {@code core}; HTTP, which is in {@code origin}; the layout on disk, which is in {@code cache}.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.overlay.files.fetch;
