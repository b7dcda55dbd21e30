package dev.banyan.bench.demo;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Chooses which nodes the demo kills, and at which points of the transfer. */
final class KillPlan {
    private static final double FIRST_FRACTION = 0.2;
    private static final double LAST_FRACTION = 0.8;

    private final List<Double> killFractions = new ArrayList<>();
    private final RandomGenerator random;
    private int killsDone;

    /** @param kills the number of kills, which are evenly spread between 20 % and 80 % of the transfer */
    KillPlan(int kills, long seed) {
        for (int i = 0; i < kills; i++) {
            killFractions.add(FIRST_FRACTION + (LAST_FRACTION - FIRST_FRACTION) * (i + 0.5) / kills);
        }
        random = new SplittableRandom(seed);
    }

    /** Returns whether the next kill is due at this fraction of the transfer. */
    boolean isDue(double fraction) {
        return remaining() > 0 && fraction >= killFractions.get(killsDone);
    }

    int remaining() {
        return killFractions.size() - killsDone;
    }

    /**
     * Consumes the next kill, and returns its victim: a random receiver that has living children, or else the receiver
     * with the lowest network delay from the source. The source is never killed.
     *
     * @param receivers the living receivers
     * @return empty if no receiver qualifies
     */
    Optional<DemoNode> nextVictim(ObservedTree tree, List<DemoNode> receivers) {
        killsDone++;
        List<DemoNode> interior = receivers.stream()
                .filter(node -> !node.name().equals(tree.source()))
                .filter(node -> !tree.childrenOf(node.name()).isEmpty())
                .toList();
        return interior.isEmpty()
                ? nearestToSource(tree, receivers)
                : Optional.of(interior.get(random.nextInt(interior.size())));
    }

    private static Optional<DemoNode> nearestToSource(ObservedTree tree, List<DemoNode> receivers) {
        return tree.node(tree.source())
                .flatMap(source -> receivers.stream()
                        .filter(node -> node != source)
                        .min(Comparator.comparingLong(node -> source.location().delayNanos(node.location()))));
    }
}
