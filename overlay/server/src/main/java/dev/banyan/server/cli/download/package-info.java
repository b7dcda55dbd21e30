/**
 * Commands for content from origins: downloads, preloading, the cache and the configuration of mirror clients.
 */
@NullMarked
package dev.banyan.server.cli.download;

import org.jspecify.annotations.NullMarked;
