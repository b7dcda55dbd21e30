/**
 * Serves pushed images from this member's disk through the OCI distribution API. Never contacts a registry. Uploads are
 * in {@code server.admin.image}.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror.pushed;
