/**
 * What comes from servers outside the group: asks them over HTTP, names what they have, and keeps it on disk. In: requests of clients of
 * this node. Out: bytes and reasons. Must not be here: who in the group fetches what, trees, links.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.overlay.fetch;
