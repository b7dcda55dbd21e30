/**
 * Commands that send and receive files and directories, follow transfers and manage releases.
 */
@NullMarked
package dev.banyan.server.cli.transfer;

import org.jspecify.annotations.NullMarked;
