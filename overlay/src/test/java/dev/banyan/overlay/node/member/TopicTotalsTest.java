package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.TopicStats;
import org.junit.jupiter.api.Test;

class TopicTotalsTest {
    @Test
    void countsGoOnAndSizesAreThoseOfNow() {
        TopicStats former = new TopicStats(90, 90, 90, 90, 90, 90, 10, 20, 30, 40, 50, 60);
        TopicStats now = new TopicStats(1, 2, 3, 4, 5, 6, 1, 2, 3, 4, 5, 6);

        assertThat(TopicTotals.sum(former, now)).isEqualTo(new TopicStats(1, 2, 3, 4, 5, 6, 11, 22, 33, 44, 55, 66));
    }
}
