/**
 * The core that coordinates all transfers of one group on one node,
 * {@link dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator}. This package must not handle chunks or use
 * sockets, files, threads, clocks or actors.
 *
 * <p>It adds these terms to the glossary of {@link dev.banyan.overlay.engine.bulk}:
 *
 * <dl>
 *   <dt>Lease, claim<dd>A lease is the exclusive right to download some content for the group, and a claim is a request
 *     for a lease. The leases of a cache key are numbered by increasing epochs, which the code calls grants.
 *   <dt>Holder<dd>A member that has the content in its cache, or stores a given version of a directory.
 *   <dt>Bundle<dd>A set of small blobs that are downloaded together. The blobs are the bundle's parts.
 *   <dt>Roster entry<dd>A recipient's state as the root records it: waiting (it is in the tree), left (it departed
 *       on purpose) or gone (it died, or did not reattach in time).
 *   <dt>Spare<dd>A transfer normally ends earlier transfers of the same name. An earlier transfer is spared if it may
 *     continue for the recipients that the new transfer omits.
 *   <dt>Stand-in<dd>The recipient that takes the place of a lost source in plans.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.coordinator;

import org.jspecify.annotations.NullMarked;
