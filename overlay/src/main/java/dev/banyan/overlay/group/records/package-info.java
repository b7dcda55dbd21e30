/**
 * Durable records: small signed values that all nodes of a cluster store, in whichever groups they are. Revocations are such records.
 *
 * <p>In: the side channel of links, and local writes. Out: files in the state directory, and revocations for the node's TLS. Must not be here:
 * replication rules, which are in {@code core}.
 */
@NullMarked
package dev.banyan.overlay.group.records;

import org.jspecify.annotations.NullMarked;
