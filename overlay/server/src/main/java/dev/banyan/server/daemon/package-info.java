/**
 * The standalone node: a library node in one group, with the admin API, the registry mirror, trace export and
 * configuration reload around it. Contains no command-line parsing and no HTTP routes.
 */
@NullMarked
package dev.banyan.server.daemon;

import org.jspecify.annotations.NullMarked;
