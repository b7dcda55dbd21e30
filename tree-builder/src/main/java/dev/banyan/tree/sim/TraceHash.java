package dev.banyan.tree.sim;

/** The hash function and the event codes of {@link Simulation#traceHash}. */
final class TraceHash {
    /** The offset that is added to the code of an injected fault, so that it differs from all event codes. */
    static final int FAULT_CODE_BASE = 100;

    private TraceHash() {}

    /** Returns the code of an event's kind. For speed, the switch tests the most frequent kinds first. */
    static int code(SimEvent event) {
        return switch (event) {
            case SimEvent.Datagram _ -> 2;
            case SimEvent.Wake _ -> 9;
            case SimEvent.LinkMessage _ -> 7;
            case SimEvent.Started _ -> 1;
            case SimEvent.LinkRequested _ -> 3;
            case SimEvent.LinkOpened _ -> 4;
            case SimEvent.LinkRefused _ -> 5;
            case SimEvent.LinkClosed _ -> 6;
            case SimEvent.LinkDrained _ -> 8;
            case SimEvent.Command _ -> 10;
        };
    }

    /** Mixes three numbers into one by applying the finalizer of MurmurHash3 to their weighted sum. */
    static long mix(long a, long b, long c) {
        long z = a * 0x9E3779B97F4A7C15L + b * 0xC2B2AE3D27D4EB4FL + c + 1;
        z = (z ^ (z >>> 33)) * 0xFF51AFD7ED558CCDL;
        z = (z ^ (z >>> 33)) * 0xC4CEB9FE1A85EC53L;
        return z ^ (z >>> 33);
    }
}
