/** The buffer pools of a JVM, for all layers. Depends only on Netty. */
@NullMarked
package dev.banyan.overlay.buffer;

import org.jspecify.annotations.NullMarked;
