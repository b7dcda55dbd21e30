package dev.banyan.bench.live.repair;

import java.time.Duration;
import java.util.Locale;

/** A fault of a relay. */
public enum Fault {
    /** Its process is killed: its connections are reset. */
    KILL(Duration.ofSeconds(3)),
    /** Its process is stopped: its connections stay open and silent. */
    FREEZE(Duration.ofSeconds(6)),
    /** All its TCP connections are torn down at once; it keeps running and reconnects. */
    CUT(Duration.ofSeconds(5));

    private final Duration observation;

    Fault(Duration observation) {
        this.observation = observation;
    }

    /** Returns how long the subscribers are observed after the fault. */
    Duration observation() {
        return observation;
    }

    /** Returns the name on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
