package dev.banyan.overlay.topicsigning;

import dev.banyan.overlay.live.MessageFormat;

/**
 * Consecutive messages of a stream that its publisher has signed, as {@link MessageFormat} lays them out.
 *
 * @param first the signed number of the first message
 * @param last the signed number of the last message
 * @param micros the latest publication time, in microseconds since 1970
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
public record AuthenticMessages(long first, long last, long micros, byte[] bytes) {}
