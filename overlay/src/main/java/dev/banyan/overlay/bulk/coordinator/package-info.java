/**
 * All transfers of one group at one node, as a pure state machine: {@link dev.banyan.overlay.bulk.coordinator.TransferCoordinator}. It announces them to
 * neighbours, has them planned, gathers their results and ends them.
 *
 * <p>Calls with the time go in, {@link dev.banyan.overlay.bulk.coordinator.CoordinatorEffect} comes out. Must not be here: chunks, sockets, files,
 * threads, clocks, actors.
 */
@NullMarked
package dev.banyan.overlay.bulk.coordinator;

import org.jspecify.annotations.NullMarked;
