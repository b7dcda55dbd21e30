/**
 * The client of a node's admin API. {@link dev.banyan.server.cli.client.AdminClient} is the entry point.
 *
 * <p>All calls block, and report failures as a {@link dev.banyan.server.cli.CommandFailedException} with a message for the user. This
 * package prints only during requests to a remote node, and then only status messages and progress.
 */
@NullMarked
package dev.banyan.server.cli.client;

import org.jspecify.annotations.NullMarked;
