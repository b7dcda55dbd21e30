package dev.banyan.bench.demo;

import dev.banyan.bench.live.Summary;

/**
 * The figures that {@code banyan demo --json} prints.
 *
 * @param nodes nodes at the start, the source included
 * @param killed nodes killed
 * @param survivors nodes that were not killed, the source included
 * @param verified survivors whose file has the same SHA-256 as the original, the source included
 * @param fileBytes size of the file
 * @param seconds from the call of send until the transfer had ended on every survivor, or until the timeout
 * @param sourceCopies payload bytes that the source wrote to links, including repairs, divided by {@code fileBytes}
 * @param fanOut the allowed number of children per node
 * @param maxFanOut most children any node had at once
 * @param orphans how often a survivor lost its parent after the start of the transfer
 * @param reattachments how often a survivor replaced or regained a failed parent, even without being an orphan
 * @param stretchP50 the median stretch of the receivers just before the first kill, or at the start if there was none.
 *     Stretch is the emulated delay from the source along the tree, divided by the direct delay.
 * @param stretchP90 the 90th percentile of the stretch
 * @param longestStallMillis longest time between two chunks at any surviving receiver
 */
public record DemoReport(
        int nodes,
        int killed,
        int survivors,
        int verified,
        long fileBytes,
        double seconds,
        double sourceCopies,
        int fanOut,
        int maxFanOut,
        int orphans,
        int reattachments,
        double stretchP50,
        double stretchP90,
        long longestStallMillis) {
    private static final int DIGITS = 3;

    public DemoReport {
        seconds = Summary.round(seconds, DIGITS);
        sourceCopies = Summary.round(sourceCopies, DIGITS);
        stretchP50 = Summary.round(stretchP50, DIGITS);
        stretchP90 = Summary.round(stretchP90, DIGITS);
    }
}
