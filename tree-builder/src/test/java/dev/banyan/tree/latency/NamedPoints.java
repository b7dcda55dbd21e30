package dev.banyan.tree.latency;

/** Looks up the points of a matrix by name. */
public final class NamedPoints {
    private NamedPoints() {}

    public static long rttNanos(LatencyMatrix matrix, String a, String b) {
        return matrix.rttNanos(
                matrix.indexOf(a).orElseThrow(), matrix.indexOf(b).orElseThrow());
    }
}
