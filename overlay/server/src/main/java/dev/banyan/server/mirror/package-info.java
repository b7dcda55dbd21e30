/**
 * The listeners of the registry mirror and the HTTP mirror, which serve the clients on this machine. Requests are
 * handled in the subpackages. The library, not the mirror, chooses the member that downloads.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror;
