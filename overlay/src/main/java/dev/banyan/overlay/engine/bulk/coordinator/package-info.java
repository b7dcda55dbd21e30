/**
 * Coordinates all file transfers of one group on one node. {@link
 * dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator} is a pure state machine that announces transfers to tree
 * neighbours, collects the members' results and ends transfers. It also distributes plans and leases. A <em>plan</em>
 * specifies from which members each member receives the chunks of a file. A <em>lease</em> names the one member that
 * downloads some content from its origin server.
 *
 * <p>The state machine's inputs are method calls that carry the current time, and its outputs are {@link
 * dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect}s. This package must not handle chunks or use sockets, files,
 * threads, clocks or actors.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.coordinator;

import org.jspecify.annotations.NullMarked;
