/** The command that manages the grants of the remote port. */
@NullMarked
package dev.banyan.server.cli.access;

import org.jspecify.annotations.NullMarked;
