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
 * The results of {@code bench distribute rebuilt}.
 *
 * @param rateBitsPerSecond 0 on loopback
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
     * The second build with one contestant. All but {@code seconds} is from the median run.
     *
     * @param bytesPerMember received on all links but the source's, with headers and control traffic, divided by the members behind them; null on loopback
     * @param patch null for other systems than Banyan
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
     * The source's report.
     *
     * @param bytes the size of the patch; 0 if it made none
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
