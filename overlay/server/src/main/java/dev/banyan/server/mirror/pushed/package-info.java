/**
 * Serves pushed images through the OCI distribution API, from this member's disk or, until an image has arrived, through the group. Never contacts a
 * registry. Uploads are in {@code server.admin.image} and {@code server.admin.registry}.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.pushed;
