/**
 * Commands that set up, run, reconfigure and stop a node.
 */
@NullMarked
package dev.banyan.server.cli.node;

import org.jspecify.annotations.NullMarked;
