/**
 * Computes the plans of transfers, without I/O. The terms are in the glossary of
 * {@link dev.banyan.overlay.engine.bulk}. A member that accepts no connections is said to only dial out; all others are
 * dialable.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.plan;

import org.jspecify.annotations.NullMarked;
