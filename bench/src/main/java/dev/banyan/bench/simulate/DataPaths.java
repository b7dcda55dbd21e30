package dev.banyan.bench.simulate;

import java.util.List;

/** The paths on which a protocol, in its current state, forwards a packet from a source to all members. */
interface DataPaths {
    /** One transmission of a packet. {@code from} and {@code to} are indices of members. */
    record Copy(int from, int to) {}

    /**
     * Returns all transmissions of one packet, in causal order: every sender but the source has received a copy earlier
     * in the list. A member forwards at most one copy: its first in the list.
     */
    List<Copy> copies(int source);
}
