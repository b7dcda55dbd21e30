/**
 * Patches between versions of the same content. A source offers the earlier versions that it has, members choose one, and each patch is multicast as a
 * shared download. The encoding is in {@code bulk.patch}; the transfer of the new version verifies and stores what a patch restores.
 */
@NullMarked
package dev.banyan.overlay.files.patch;

import org.jspecify.annotations.NullMarked;
