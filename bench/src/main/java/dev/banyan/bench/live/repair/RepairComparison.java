package dev.banyan.bench.live.repair;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.banyan.bench.live.Summary;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code bench repair}. In JSON, the figures of core nodes are at the top level.
 *
 * @param core the runs with core nodes
 * @param edge the runs with edge nodes as subscribers; null unless they were asked for
 * @param edgeToCore the median longest stall of edge nodes divided by that of core nodes; null without edge nodes, or if core nodes did not stall
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record RepairComparison(
        @JsonUnwrapped RepairReport core,
        @Nullable RepairReport edge,
        @Nullable Double edgeToCore) {
    private static final int DIGITS = 3;

    static RepairComparison of(RepairReport core, @Nullable RepairReport edge) {
        double coreMillis = core.longestStallMillis().median();
        return new RepairComparison(
                core,
                edge,
                edge == null || coreMillis == 0
                        ? null
                        : Summary.round(edge.longestStallMillis().median() / coreMillis, DIGITS));
    }
}
