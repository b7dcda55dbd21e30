package dev.banyan.bench.fleet;

import dev.banyan.bench.live.Bounds;
import dev.banyan.tree.config.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * What to run.
 *
 * @param phases the phases to run; {@link Phase#TREE} is always added
 * @param fileBytes the size of each file that is sent
 * @param directory where the run creates its working directory
 * @param keep whether the working directory remains after the run
 */
public record FleetOptions(Nodes nodes, Set<Phase> phases, long fileBytes, Times times, Path directory, boolean keep) {
    /** A smaller file has too few chunks to be interrupted reliably. */
    private static final long KILL_BYTES_MIN = 1 << 20;

    private static final long FILE_BYTES_MAX = 1L << 36;

    /** @throws IllegalArgumentException if an option is out of range */
    public FleetOptions {
        Set<Phase> all = EnumSet.of(Phase.TREE);
        all.addAll(phases);
        phases = Collections.unmodifiableSet(all);
        Bounds.requireBetween("--size", 1, FILE_BYTES_MAX, fileBytes);
        if (phases.contains(Phase.KILL) && fileBytes < KILL_BYTES_MIN) {
            throw new IllegalArgumentException("--size must be at least 1MiB for the phase kill, was " + fileBytes
                    + "; use a larger file or other --phases");
        }
    }

    /**
     * The nodes of the fleet.
     *
     * @param count all nodes, including the seeds
     * @param seeds the core nodes through which the others join
     * @param edges whether the others are edge nodes; otherwise they are core nodes too
     * @param perJvm the maximum number of nodes in one JVM; with 1, each node is a {@code banyan node} process
     */
    public record Nodes(int count, int seeds, boolean edges, int perJvm, boolean tls) {
        private static final int COUNT_MIN = 4;
        private static final int COUNT_MAX = 5_000;
        private static final int SEEDS_MAX = 20;
        private static final int PER_JVM_MAX = 1_000;

        /** @throws IllegalArgumentException if an option is out of range */
        public Nodes {
            Bounds.requireBetween("--nodes", COUNT_MIN, COUNT_MAX, count);
            // The quarter that is killed and the source are not seeds.
            Bounds.requireBetween("--core-nodes", 1, Math.min(SEEDS_MAX, count - quarterOf(count) - 1), seeds);
            Bounds.requireBetween("--nodes-per-jvm", 1, PER_JVM_MAX, perJvm);
        }

        /** Returns whether each node is a {@code banyan node} process. */
        public boolean standalone() {
            return perJvm == 1;
        }

        static int quarterOf(int count) {
            return (count + 3) / 4;
        }
    }

    /**
     * The durations of a run.
     *
     * @param timeout the limit for each step of a phase
     * @param settle the wait before the idle fleet is measured
     * @param idle the duration of that measurement
     * @param partition the minimum duration of the partition
     */
    public record Times(Duration timeout, Duration settle, Duration idle, Duration partition) {
        private static final Duration MAX = Duration.ofDays(1);

        /** @throws IllegalArgumentException if an option is out of range */
        public Times {
            require("--timeout", Duration.ofSeconds(1), timeout);
            require("--settle", Duration.ZERO, settle);
            require("--idle", Duration.ofSeconds(1), idle);
            require("--partition", Duration.ZERO, partition);
        }

        private static void require(String option, Duration min, Duration value) {
            if (value.compareTo(min) < 0 || value.compareTo(MAX) > 0) {
                throw new IllegalArgumentException(option + " must be " + Durations.text(min) + " to "
                        + Durations.text(MAX) + ", was " + Durations.text(value));
            }
        }
    }
}
