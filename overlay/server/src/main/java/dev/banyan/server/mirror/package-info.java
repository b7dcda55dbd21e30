/**
 * The listeners of the registry mirror and the HTTP mirror, which serve the clients on this machine. Requests are
 * handled in the subpackages. The overlay library, not the mirror, chooses which member downloads from the origin.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror;
