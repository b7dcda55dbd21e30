/**
 * Sends and receives the transfers of a group, and records their status.
 *
 * <p>In: the application's files, directories and piped input, and the effects of the transfer coordinator. Out:
 * transfer runners, and their progress. Downloads plug in through
 * {@link dev.banyan.overlay.files.transfers.FetchHandler}. Not here: the data path, which is in
 * {@code engine.bulk}.
 */
@NullMarked
package dev.banyan.overlay.files.transfers;

import org.jspecify.annotations.NullMarked;
