package dev.banyan.overlay.group;

import java.time.Duration;

/** How long a node waits before it joins a group again that a fault of this program has ended there. One thread at a time. */
public final class RejoinBackoff {
    static final Duration FIRST = Duration.ofSeconds(1);
    static final Duration LONGEST = Duration.ofMinutes(1);

    private Duration next = FIRST;

    /** Twice the one before, within the bounds. */
    public Duration next() {
        Duration now = next;
        Duration doubled = now.multipliedBy(2);
        next = doubled.compareTo(LONGEST) < 0 ? doubled : LONGEST;
        return now;
    }

    /** The group works: the next fault is the first again. */
    public void reset() {
        next = FIRST;
    }
}
