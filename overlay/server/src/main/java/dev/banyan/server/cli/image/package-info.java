/** The commands that push, list and remove container images. */
@NullMarked
package dev.banyan.server.cli.image;

import org.jspecify.annotations.NullMarked;
