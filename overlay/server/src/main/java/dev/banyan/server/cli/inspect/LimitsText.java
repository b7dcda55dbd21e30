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
        List<String> words = new ArrayList<>();
        addLimit(words, limits.upBitsPerSecond(), "up");
        addLimit(words, limits.downBitsPerSecond(), "down");
        addLimit(words, limits.sourceBitsPerSecond(), "as a source");
        addLimit(words, limits.crossSiteBitsPerSecond(), "between sites");
        return words.isEmpty() ? "no limit" : "limited to " + String.join(", ", words);
    }

    private static void addLimit(List<String> words, long bitsPerSecond, String direction) {
        if (bitsPerSecond > 0) {
            words.add(Format.bitRate(bitsPerSecond) + " " + direction);
        }
    }
}
