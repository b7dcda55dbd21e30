package dev.banyan.overlay.node.member;

import dev.banyan.overlay.TopicStats;

/** Carries the counters of topics over when a node rejoins its group, so that they do not restart at 0. */
final class TopicTotals {
    private TopicTotals() {}

    /** Returns the gauges of {@code current}, and the sums of the counters of both arguments. */
    static TopicStats sum(TopicStats former, TopicStats now) {
        return new TopicStats(
                now.topics(),
                now.streams(),
                now.publishers(),
                now.subscriptions(),
                now.memoryBytes(),
                now.memoryLimitBytes(),
                former.demotions() + now.demotions(),
                former.refused() + now.refused(),
                former.duplicateBytes() + now.duplicateBytes(),
                former.strayBytes() + now.strayBytes(),
                former.protocolErrors() + now.protocolErrors(),
                former.upstreamChanges() + now.upstreamChanges());
    }
}
