package dev.banyan.bench.chaos.history;

import java.util.Locale;

/** The faults that a run can inject. */
public enum FaultKind {
    /** SIGKILL or SIGTERM, followed by a restart. */
    KILL,
    PAUSE,
    /** CPU starvation: the process runs for a twentieth of the time. */
    STARVE,
    /** The process is killed, and its disk loses what was not synced. */
    POWER_LOSS,
    /** All but the steady nodes stop at once and restart. They stop by a power loss if the run injects such faults. */
    RESTART_ALL,
    /** One bit is flipped in some files, keeping their sizes and modification times, and in some durable messages. */
    CORRUPT,
    PARTITION,
    /** Some nodes receive nothing from the others, but can send to them. */
    ONE_WAY,
    PACKET_LOSS,
    /** A node's link has a low rate and a long queue, but stays up. */
    SLOW_LINK,
    DISK_FULL,
    CLOCK_JUMP;

    /** Returns whether this fault drops packets by design, and so can disconnect nodes. A slow link does not count. */
    public boolean dropsPackets() {
        return this == PARTITION || this == ONE_WAY || this == PACKET_LOSS;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
