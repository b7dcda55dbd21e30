/** Pushed images: records pushes and removals, and keeps the copies that this member serves. */
@NullMarked
package dev.banyan.overlay.deploy.image;

import org.jspecify.annotations.NullMarked;
