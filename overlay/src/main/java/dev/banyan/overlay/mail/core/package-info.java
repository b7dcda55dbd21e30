/**
 * The pool of mail links, as a pure state machine: {@link dev.banyan.overlay.mail.core.MailPool}.
 *
 * <p>In: messages to send, and events of links. Out: dials, writes and closes. Must not be here: sockets, clocks, threads, encodings.
 */
@NullMarked
package dev.banyan.overlay.mail.core;

import org.jspecify.annotations.NullMarked;
