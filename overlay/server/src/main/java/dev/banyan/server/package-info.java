/**
 * The entry point of the {@code banyan} command. It assembles the commands of {@link dev.banyan.server.cli} and those that
 * other modules provide through {@link dev.banyan.server.CommandProvider}.
 */
@NullMarked
package dev.banyan.server;

import org.jspecify.annotations.NullMarked;
