/**
 * Formats numbers, tables and trees for a terminal. These classes only compute strings, and know nothing about nodes.
 */
@NullMarked
package dev.banyan.server.cli.text;

import org.jspecify.annotations.NullMarked;
