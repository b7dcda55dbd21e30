/**
 * The OCI distribution API on the remote port. Blobs wait in a staging area until a manifest refers to them; the manifest then becomes a pushed image.
 * Pulls are served by {@code server.mirror.pushed}, and authentication is in {@code server.access}.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.admin.registry;
