package dev.banyan.overlay.group;

import java.time.Duration;

/** The delay before a node rejoins a group after an internal error. Not thread-safe. */
final class RejoinBackoff {
    static final Duration FIRST = Duration.ofSeconds(1);
    static final Duration LONGEST = Duration.ofMinutes(1);

    private Duration next = FIRST;

    /** Doubles with each call, up to {@link #LONGEST}. */
    Duration next() {
        Duration now = next;
        Duration doubled = now.multipliedBy(2);
        next = doubled.compareTo(LONGEST) < 0 ? doubled : LONGEST;
        return now;
    }

    void reset() {
        next = FIRST;
    }
}
