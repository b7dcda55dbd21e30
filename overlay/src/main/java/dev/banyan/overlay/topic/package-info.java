/**
 * Implements {@link dev.banyan.overlay.Topic} on live streams: it encodes values as messages, tracks their receipts,
 * and decodes streams into deliveries. {@link dev.banyan.overlay.engine.live} does the networking, and its glossary
 * defines streams, logs, credit, gaps and interruptions. In this package, a <em>report</em> is what that engine calls a receipt,
 * which {@code DeliveryCheck} turns into the <em>verdict</em> for the application's receipts.
 */
@NullMarked
package dev.banyan.overlay.topic;

import org.jspecify.annotations.NullMarked;
