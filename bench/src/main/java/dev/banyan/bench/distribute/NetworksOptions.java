package dev.banyan.bench.distribute;

import dev.banyan.sim.NetworkShape;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The options of {@code bench distribute networks}.
 *
 * @param tools the constructor removes repetitions and puts Banyan first
 * @param build the directory of the measured build; empty for the running one
 * @param baseline the directory of the build to compare with
 * @param peerLimit the multiple of the bound at which other tools than Banyan are stopped; 1 to 100
 * @param concurrent whether the tools run at the same time, each on its own copy of the network
 */
public record NetworksOptions(
        List<NetworkShape> shapes,
        List<Tool> tools,
        Optional<Path> build,
        Optional<Path> baseline,
        double peerLimit,
        boolean concurrent) {
    private static final int PEER_LIMIT_MAX = 100;

    /** A measured distribution system. */
    public enum Tool {
        BANYAN,
        /** The hosts with an odd index run the baseline build. */
        MIXED,
        /** All hosts run the baseline build. */
        BASELINE,
        ARIA2,
        /** The source sends a copy to each recipient, all at once. */
        STAR;

        /** Returns the name on the command line and in reports. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns whether it is another tool than Banyan. */
        public boolean isPeer() {
            return this == ARIA2 || this == STAR;
        }

        private boolean needsBaseline() {
            return this == MIXED || this == BASELINE;
        }

        /** Returns the tool with this label, or throws an {@link IllegalArgumentException}. */
        public static Tool of(String label) {
            return Contestant.choose(List.of(values()), Tool::label, label);
        }

        /** Returns the tools that can run on this machine. */
        public static List<Tool> available(boolean hasBaseline) {
            return Stream.of(values())
                    .filter(tool -> tool == ARIA2
                            ? SwarmPart.isInstalled(Contestant.ARIA2)
                            : hasBaseline || !tool.needsBaseline())
                    .toList();
        }
    }

    /** @throws IllegalArgumentException naming the invalid option */
    public NetworksOptions {
        shapes = List.copyOf(shapes);
        tools = tools.stream().distinct().sorted().toList();
        if (tools.stream().anyMatch(Tool::needsBaseline) != baseline.isPresent()) {
            throw new IllegalArgumentException(
                    "--baseline and the contestants 'baseline' or 'mixed' require each other");
        }
        if (!(peerLimit >= 1 && peerLimit <= PEER_LIMIT_MAX)) {
            throw new IllegalArgumentException("--peer-limit must be 1 to " + PEER_LIMIT_MAX + ", was " + peerLimit);
        }
    }
}
