/**
 * Reads, generates and updates the configuration that points container runtimes and package managers at the mirrors.
 * Works on files only, and serves no requests.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.setup;
