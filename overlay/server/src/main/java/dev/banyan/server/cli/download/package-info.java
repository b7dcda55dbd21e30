/**
 * Commands for content from origins: downloads, preloading, the cache and the registry mirror's client configuration.
 */
@NullMarked
package dev.banyan.server.cli.download;

import org.jspecify.annotations.NullMarked;
