/**
 * Commands for topics, replicated state and queries.
 */
@NullMarked
package dev.banyan.server.cli.messaging;

import org.jspecify.annotations.NullMarked;
