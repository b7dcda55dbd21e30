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
    /** All nodes stop at once and then restart. If the run injects power losses, they stop by a power loss. */
    RESTART_ALL,
    /** Some stored files each have one bit flipped. Their sizes and modification times stay the same. */
    CORRUPT,
    PARTITION,
    /** Some nodes receive nothing from the others, but can send to them. */
    ONE_WAY,
    PACKET_LOSS,
    /** A node's link has a low rate and a long queue, but stays up. */
    SLOW_LINK,
    DISK_FULL,
    CLOCK_JUMP;

    /** Returns whether this is a network fault, which can disconnect nodes. A slow link does not count. */
    public boolean dropsPackets() {
        return this == PARTITION || this == ONE_WAY || this == PACKET_LOSS;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
