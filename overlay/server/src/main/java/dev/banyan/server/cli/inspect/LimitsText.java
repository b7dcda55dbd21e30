package dev.banyan.server.cli.inspect;

import dev.banyan.server.admin.json.LimitsReport;
import dev.banyan.server.cli.text.Format;
import java.util.ArrayList;
import java.util.List;

/** Formats a node's bandwidth limits. */
public final class LimitsText {
    private LimitsText() {}

    /** Formats the limits, as in {@code limited to 40 Mbit/s up, 10 Mbit/s as a source}. */
    public static String of(LimitsReport limits) {
        List<String> phrases = new ArrayList<>();
        addLimit(phrases, limits.upBitsPerSecond(), "up");
        addLimit(phrases, limits.downBitsPerSecond(), "down");
        addLimit(phrases, limits.sourceBitsPerSecond(), "as a source");
        addLimit(phrases, limits.crossSiteBitsPerSecond(), "between sites");
        return phrases.isEmpty() ? "no limit" : "limited to " + String.join(", ", phrases);
    }

    private static void addLimit(List<String> phrases, long bitsPerSecond, String direction) {
        if (bitsPerSecond > 0) {
            phrases.add(Format.bitRate(bitsPerSecond) + " " + direction);
        }
    }
}
