/**
 * Wraps the tree builder that {@link BuilderSettings} selects in one state machine. This package must not contain the
 * rules of a particular builder, and must not use sockets, clocks or actors.
 */
@NullMarked
package dev.banyan.tree.member;

import org.jspecify.annotations.NullMarked;
