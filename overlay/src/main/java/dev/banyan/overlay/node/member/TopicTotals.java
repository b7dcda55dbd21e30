package dev.banyan.overlay.node.member;

import dev.banyan.overlay.TopicStats;

/** Carries the counters of topics over when a node rejoins its group, so that they do not restart at 0. */
final class TopicTotals {
    private TopicTotals() {}

    /** Returns the gauges of {@code current}, and the sums of the counters of both arguments. */
    static TopicStats sum(TopicStats earlier, TopicStats current) {
        return new TopicStats(
                current.topics(),
                current.streams(),
                current.publishers(),
                current.subscriptions(),
                current.memoryBytes(),
                current.memoryLimitBytes(),
                earlier.demotions() + current.demotions(),
                earlier.refused() + current.refused(),
                earlier.duplicateBytes() + current.duplicateBytes(),
                earlier.strayBytes() + current.strayBytes(),
                earlier.protocolErrors() + current.protocolErrors(),
                earlier.upstreamChanges() + current.upstreamChanges());
    }
}
