/**
 * Patches between versions of the same content. A source offers its bases (earlier versions), each member chooses one,
 * and each patch is multicast as a shared download. The encoding is in {@code engine.bulk.patch}. A member restores the
 * new version from base and patch; the version's own transfer then verifies and stores it. A family is a set of names
 * that differ only in a version number.
 */
@NullMarked
package dev.banyan.overlay.files.patch;

import org.jspecify.annotations.NullMarked;
