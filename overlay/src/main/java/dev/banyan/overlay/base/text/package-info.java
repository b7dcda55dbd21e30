/** Message fragments that the library and the commands share, and the back-off of repeated warnings. Pure. */
@NullMarked
package dev.banyan.overlay.base.text;

import org.jspecify.annotations.NullMarked;
