/**
 * The values that members of a group share with all: each member writes its own, and every member has all of them.
 *
 * <p>Flows in: values of this node, messages of tree neighbours, who is in the group by the word of its root, time. Flows out: messages to tree
 * neighbours, and what has changed. Must not be here: clocks, threads, I/O, what the values mean.
 */
@NullMarked
package dev.banyan.overlay.engine.state.core;

import org.jspecify.annotations.NullMarked;
