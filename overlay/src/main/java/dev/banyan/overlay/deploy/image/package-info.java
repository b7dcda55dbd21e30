/**
 * Pushed images: records pushes and removals, and keeps the copies that this member serves.
 *
 * <dl>
 *   <dt>author
 *   <dd>The node that has recorded a push. A member accepts the pushes of the authors in {@code banyan.deploy.from}.
 *   <dt>target
 *   <dd>A member that matches the selector of a push. It downloads the image in the background, and stores it as a
 *   version under the repository's name.
 *   <dt>auxiliary image
 *   <dd>A manifest that the user has not tagged, such as a signature, or one platform's entry in an image index.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.deploy.image;

import org.jspecify.annotations.NullMarked;
