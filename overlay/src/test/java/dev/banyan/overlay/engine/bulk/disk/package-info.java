/** Tests of the file work of bulk transfers. */
@NullMarked
package dev.banyan.overlay.engine.bulk.disk;

import org.jspecify.annotations.NullMarked;
