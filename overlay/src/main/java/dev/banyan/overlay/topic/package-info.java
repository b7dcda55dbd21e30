/**
 * Implements {@link dev.banyan.overlay.Topic} on live streams: it encodes values as messages, tracks their receipts,
 * and decodes streams into deliveries. {@link dev.banyan.overlay.engine.live} does the networking, and its glossary
 * defines streams, logs, credit, gaps and interruptions. This package calls that engine's receipts <em>reports</em>.
 * {@code DeliveryCheck} turns a report into a <em>verdict</em>, which completes or fails the application's receipts.
 */
@NullMarked
package dev.banyan.overlay.topic;

import org.jspecify.annotations.NullMarked;
