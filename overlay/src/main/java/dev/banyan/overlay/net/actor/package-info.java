/** The node's ActorSystem, and the means to run supervised actors on the event loops of the links. */
@NullMarked
package dev.banyan.overlay.net.actor;

import org.jspecify.annotations.NullMarked;
