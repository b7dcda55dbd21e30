/** Content on disk: transfers, releases of directories, patches, their signatures and hooks, and shared downloads. */
@NullMarked
package dev.banyan.overlay.files;

import org.jspecify.annotations.NullMarked;
