/**
 * Renders the documentation of commands from their picocli annotations: {@code --help}, the manual page and the
 * completion script.
 *
 * <p>{@link dev.banyan.server.cli.help.CommandHelp} describes the conventions that a command's annotations follow.
 */
@NullMarked
package dev.banyan.server.cli.help;

import org.jspecify.annotations.NullMarked;
