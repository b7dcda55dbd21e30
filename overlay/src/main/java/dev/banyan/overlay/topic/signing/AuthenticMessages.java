package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.MessageFormat;
import java.nio.ByteBuffer;

/**
 * Consecutive messages of one stream, whose publisher's signature has been verified.
 *
 * @param first the number of the first message; the signature covers this number
 * @param last the number of the last message; the signature covers this number
 * @param micros the latest publication time, in microseconds since 1970
 * @param bytes the messages in the {@link MessageFormat}; the backing array no longer changes
 */
public record AuthenticMessages(long first, long last, long micros, ByteBuffer bytes) {}
