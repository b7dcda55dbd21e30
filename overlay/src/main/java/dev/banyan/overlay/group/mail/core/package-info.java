/**
 * The pool of mail links, which carry the control messages, as a pure state machine: {@link
 * dev.banyan.overlay.group.mail.core.MailPool}.
 *
 * <p>Its inputs are messages to send and link events. Its effects dial, write to and close links. It must not use
 * sockets, clocks, threads or codecs.
 */
@NullMarked
package dev.banyan.overlay.group.mail.core;

import org.jspecify.annotations.NullMarked;
