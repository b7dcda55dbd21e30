/**
 * Sends and receives the transfers of a group, and records their status.
 *
 * <p>This package takes the application's files, directories and piped input, and executes the effects of the transfer
 * coordinator. It starts transfer actors, and reports their progress. Downloads plug in through
 * {@link dev.banyan.overlay.files.transfers.FetchHandler}. The data path is in {@code engine.bulk}.
 */
@NullMarked
package dev.banyan.overlay.files.transfers;

import org.jspecify.annotations.NullMarked;
