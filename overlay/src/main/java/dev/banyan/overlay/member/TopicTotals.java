package dev.banyan.overlay.member;

import dev.banyan.overlay.TopicStats;

/** Counts of topics that go on after a fault. */
final class TopicTotals {
    private TopicTotals() {}

    /** What the topics take now, with what was counted of them before and since. */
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
