package dev.banyan.bench.simulate;

import java.util.List;
import java.util.Optional;

/**
 * The outcome of one run of {@code banyan simulate}.
 *
 * @param violation an invariant that is still violated after the group has had time to settle, with the command that
 *     reproduces the run; empty if there is none
 */
public record SimulationRun(SimulationMetrics figures, Curves curves, Optional<String> violation) {
    /** A point of a curve. */
    public record Point(double x, double y) {}

    /**
     * The data for the plots.
     *
     * @param stretch the fraction of members (y) whose stretch (tree delay / direct delay) is at most x
     * @param plainStretch the same with plain forwarding (for Narada, over all sources); empty without NICE or Narada
     * @param meanDelayMillis the mean delay along the tree (y) at each sampled second (x), until the faults begin
     * @param delivery the fraction of members (y) that received the packet sent at second x; empty without faults
     */
    public record Curves(
            List<Point> stretch, List<Point> plainStretch, List<Point> meanDelayMillis, List<Point> delivery) {
        public Curves {
            stretch = List.copyOf(stretch);
            plainStretch = List.copyOf(plainStretch);
            meanDelayMillis = List.copyOf(meanDelayMillis);
            delivery = List.copyOf(delivery);
        }
    }
}
