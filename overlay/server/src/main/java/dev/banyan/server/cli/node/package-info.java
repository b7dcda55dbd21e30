/**
 * Commands that set up, run, reconfigure and stop a node, and the commands {@code version} and {@code completion}.
 */
@NullMarked
package dev.banyan.server.cli.node;

import org.jspecify.annotations.NullMarked;
