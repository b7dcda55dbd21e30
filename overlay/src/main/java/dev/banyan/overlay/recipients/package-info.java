/**
 * Resolves names, labels and selectors to member names, for nodes and commands alike. Not part of the public API.
 *
 * <p>Flows in: a list of recipients, and the members' labels. Flows out: names. Must not be here: I/O, threads.
 */
@NullMarked
package dev.banyan.overlay.recipients;

import org.jspecify.annotations.NullMarked;
