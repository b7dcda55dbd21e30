/**
 * The bridge for a rolling upgrade from 0.3.0, whose core nodes send control messages to each other over Pekko remoting.
 * The next release deletes this package, the interface that it implements, and the serializer binding of {@code TreeMail}.
 */
@NullMarked
package dev.banyan.overlay.group.upgrade;

import org.jspecify.annotations.NullMarked;
