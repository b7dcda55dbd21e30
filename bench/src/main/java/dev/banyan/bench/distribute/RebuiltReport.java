package dev.banyan.bench.distribute;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.FigureTable;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.overlay.Savings;
import dev.banyan.server.cli.text.Format;
import dev.banyan.tree.config.BitRate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code bench distribute rebuilt}, which sends a rebuilt jar to members that have its first build.
 *
 * @param rateBitsPerSecond the rate limit of the network's links; 0 on loopback
 */
public record RebuiltReport(
        int members,
        long rateBitsPerSecond,
        int sites,
        long jarBytes,
        long layerBytes,
        List<Row> results,
        Machine machine) {
    /**
     * How one of the compared systems delivered the second build. All figures except {@code seconds} are from the
     * median run.
     *
     * @param bytesPerMember the bytes received on all links except the source's, including headers and control traffic,
     *     divided by the number of members behind those links; null on loopback
     * @param patch null for systems other than Banyan
     * @param patchCopiesIntoSite the most file data that entered one site, divided by the size of the patch; null without sites or without a patch
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Row(
            String name,
            Summary seconds,
            @Nullable Long bytesPerMember,
            @Nullable Patch patch,
            @Nullable Double patchCopiesIntoSite) {}

    /**
     * The patch for one build, and its savings, as reported by the source.
     *
     * @param bytes the size of the patch; 0 if the source made no patch
     */
    public record Patch(long bytes, Savings savings) {}

    /** Returns the report as text. */
    public List<String> lines() {
        List<String> lines = new FigureTable<>(results)
                .text("", Row::name)
                .medianAndRange("last s", 2, Row::seconds)
                .figure("per member", row -> row.bytesPerMember == null ? "-" : Format.bytes(row.bytesPerMember))
                .figure("patch", row -> row.patch == null || row.patch.bytes == 0 ? "-" : Format.bytes(row.patch.bytes))
                .figure(
                        "copies into a site",
                        row -> row.patchCopiesIntoSite == null ? "-" : Format.decimal(row.patchCopiesIntoSite, 2))
                .lines();
        for (Row row : results) {
            if (row.patch != null) {
                row.patch
                        .savings()
                        .notPatched()
                        .forEach((reason, count) -> lines.add(row.name() + ": no patch for "
                                + Format.count(count, "recipient", "recipients") + ": " + reason));
            }
        }
        lines.add("the second build of a jar of " + Format.bytes(jarBytes) + " (layer: " + Format.bytes(layerBytes)
                + ") to "
                + Format.count(members, "recipient", "recipients")
                + (rateBitsPerSecond == 0 ? " on loopback" : " at " + new BitRate(rateBitsPerSecond) + " per second"));
        return lines;
    }
}
