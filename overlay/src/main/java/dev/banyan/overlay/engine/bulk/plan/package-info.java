/**
 * Computes the plans of transfers, without I/O. The terms are in the glossary of
 * {@link dev.banyan.overlay.engine.bulk}. A member that accepts no connections is said to <em>only dial out</em>; all
 * other members are <em>dialable</em>.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.plan;

import org.jspecify.annotations.NullMarked;
