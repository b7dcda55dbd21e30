/**
 * Formatting that messages of the library and the commands share. Pure; depends only on the JDK.
 */
@NullMarked
package dev.banyan.overlay.text;

import org.jspecify.annotations.NullMarked;
