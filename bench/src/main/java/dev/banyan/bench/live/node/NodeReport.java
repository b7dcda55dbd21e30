package dev.banyan.bench.live.node;

import dev.banyan.bench.live.Machine;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What {@code bench node} found.
 *
 * @param nodes members of each contestant
 * @param settlingSeconds between the last start and the idle window
 * @param idleSeconds length of the idle window
 * @param contestants figures by name, in the order of their turns
 * @param commands by name; empty unless Banyan's own command took part
 */
public record NodeReport(
        int nodes,
        double settlingSeconds,
        double idleSeconds,
        Map<String, NodeCosts> contestants,
        Map<String, CommandCost> commands,
        Machine machine) {
    public NodeReport {
        contestants = Collections.unmodifiableMap(new LinkedHashMap<>(contestants));
        commands = Collections.unmodifiableMap(new LinkedHashMap<>(commands));
    }
}
