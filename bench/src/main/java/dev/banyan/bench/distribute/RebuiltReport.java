package dev.banyan.bench.distribute;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.bench.live.Machine;
import dev.banyan.bench.live.Summary;
import dev.banyan.overlay.Savings;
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
}
