/**
 * Options and converters that commands of several packages share.
 */
@NullMarked
package dev.banyan.server.cli.options;

import org.jspecify.annotations.NullMarked;
