/**
 * Commands that show a node's status, its group's tree and its event log, and diagnose problems.
 */
@NullMarked
package dev.banyan.server.cli.inspect;

import org.jspecify.annotations.NullMarked;
