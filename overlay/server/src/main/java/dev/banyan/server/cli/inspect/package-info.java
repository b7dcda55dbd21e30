/**
 * Commands that show a node's status and event log and its group's members and tree, open the web console, and diagnose
 * problems. Also the commands that list and purge topics, and list and remove durable subscribers.
 */
@NullMarked
package dev.banyan.server.cli.inspect;

import org.jspecify.annotations.NullMarked;
