/**
 * The values that members of a group share, as the application sees them, and how neighbours write them down.
 *
 * <p>Flows in: what {@code state.core} says has changed; values of the application. Flows out: tables. Must not be here: what the members know
 * and when, which {@code state.core} decides.
 */
@NullMarked
package dev.banyan.overlay.engine.state;

import org.jspecify.annotations.NullMarked;
