/**
 * The pool of mail links, as a pure state machine: {@link dev.banyan.overlay.group.mail.core.MailPool}.
 *
 * <p>In: messages to send, and events of links. Out: dials, writes and closes. Must not be here: sockets, clocks, threads, encodings.
 */
@NullMarked
package dev.banyan.overlay.group.mail.core;

import org.jspecify.annotations.NullMarked;
