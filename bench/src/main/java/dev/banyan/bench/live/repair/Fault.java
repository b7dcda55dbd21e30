package dev.banyan.bench.live.repair;

import java.time.Duration;
import java.util.Locale;

/** A fault that the repair benchmark injects into a relay, a node that forwards messages to others. */
public enum Fault {
    /** The relay's process is killed, so its connections are reset. */
    KILL(Duration.ofSeconds(3)),
    /** The relay's process is stopped with SIGSTOP, so its connections stay open and silent. */
    FREEZE(Duration.ofSeconds(6)),
    /** All TCP connections of the relay are closed at once; the relay keeps running and reconnects. */
    CUT(Duration.ofSeconds(5));

    private final Duration observationTime;

    Fault(Duration observationTime) {
        this.observationTime = observationTime;
    }

    /** Returns how long the subscribers are observed after the fault. */
    Duration observationTime() {
        return observationTime;
    }

    /** Returns the name on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
