/**
 * Coordinates all transfers of one group on one node. {@link dev.banyan.overlay.bulk.coordinator.TransferCoordinator} is a pure state
 * machine that announces transfers to tree neighbours, distributes plans and download leases, collects results and ends transfers.
 *
 * <p>In: calls with the current time. Out: {@link dev.banyan.overlay.bulk.coordinator.CoordinatorEffect}. Not here: chunks, sockets, files,
 * threads, clocks and actors.
 */
@NullMarked
package dev.banyan.overlay.bulk.coordinator;

import org.jspecify.annotations.NullMarked;
