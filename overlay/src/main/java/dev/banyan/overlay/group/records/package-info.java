/**
 * Durable records: small signed values, such as revocations, that all nodes of a cluster store, whatever their groups.
 *
 * <p>In: local writes, and messages from peers, sent over existing links. Out: files in the state directory, and
 * revocations for the node's TLS. The replication rules belong in {@code core}.
 */
@NullMarked
package dev.banyan.overlay.group.records;

import org.jspecify.annotations.NullMarked;
