/**
 * Sends and receives the transfers of a group, and records their status.
 */
@NullMarked
package dev.banyan.overlay.transfers;

import org.jspecify.annotations.NullMarked;
