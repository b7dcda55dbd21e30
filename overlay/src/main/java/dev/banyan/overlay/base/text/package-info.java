/** Message fragments and wildcards for the library and the commands, and the back-off of repeated warnings. No I/O. */
@NullMarked
package dev.banyan.overlay.base.text;

import org.jspecify.annotations.NullMarked;
