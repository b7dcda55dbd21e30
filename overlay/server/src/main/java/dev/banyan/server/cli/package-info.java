/**
 * The command line. This package has the parts that all commands share: the {@link dev.banyan.server.cli.Console}, progress
 * display, error reporting, exit codes, logging and signals. The commands are in the subpackages, by feature.
 *
 * <p>Commands read their arguments, a node's configuration file and the responses of its admin API. They write results to stdout and
 * everything else to stderr. The behaviour of a node does not belong here: commands only start a node or call one.
 */
@NullMarked
package dev.banyan.server.cli;

import org.jspecify.annotations.NullMarked;
