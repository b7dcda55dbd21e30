/**
 * Pushed images: records pushes and removals, and keeps the copies that this member serves.
 *
 * <dl>
 *   <dt>author
 *   <dd>The node that has recorded a push. A member follows the authors in {@code banyan.deploy.from}.
 *   <dt>target
 *   <dd>A member that matches the selector of a push. It downloads the image in the background, as a version of the repository.
 *   <dt>auxiliary image
 *   <dd>A manifest without a tag of the user's choice, such as one platform of an index or a signature.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.deploy.image;

import org.jspecify.annotations.NullMarked;
