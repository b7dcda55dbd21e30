package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.MessageFormat;
import java.nio.ByteBuffer;

/**
 * Consecutive messages of a stream that its publisher has signed, in the {@link MessageFormat}.
 *
 * @param first the signed number of the first message
 * @param last the signed number of the last message
 * @param micros the latest publication time, in microseconds since 1970
 * @param bytes a part of an array that no longer changes
 */
public record AuthenticMessages(long first, long last, long micros, ByteBuffer bytes) {}
