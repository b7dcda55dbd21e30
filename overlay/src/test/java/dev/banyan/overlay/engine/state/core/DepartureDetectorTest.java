package dev.banyan.overlay.engine.state.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DepartureDetectorTest {
    private static final long SECOND = 1_000_000_000L;

    private final DepartureDetector watch = new DepartureDetector();

    private static NodeId member(int index) {
        return new NodeId("m" + index, 1, "host:" + index);
    }

    /** A new root at time 0, which has the first {@code present} of {@code size} members. */
    private void begin(int present, int size) {
        watch.becameRoot(
                IntStream.range(0, present)
                        .mapToObj(DepartureDetectorTest::member)
                        .toList(),
                0);
        IntStream.range(0, size).forEach(index -> watch.startTimerIfMissing("m" + index, 0));
    }

    @Test
    void declaresAMinorityGoneAfterThreeSeconds() {
        begin(75, 100);
        assertThat(watch.takeDeparted(3 * SECOND - 1)).isEmpty();
        assertThat(watch.takeDeparted(3 * SECOND)).hasSize(25);
    }

    @Test
    void waitsLongerInALargerGroup() {
        begin(3_999, 4_000);
        assertThat(watch.takeDeparted(6 * SECOND - 1)).isEmpty();
        assertThat(watch.takeDeparted(6 * SECOND)).hasSize(1);

        begin(19_999, 20_000);
        assertThat(watch.takeDeparted(15 * SECOND - 1)).isEmpty();
        assertThat(watch.takeDeparted(15 * SECOND)).hasSize(1);
    }

    @Test
    void declaresMostOfASmallGroupGoneAfterThreeSeconds() {
        begin(1, 10);
        assertThat(watch.takeDeparted(3 * SECOND)).hasSize(9);
    }

    @Test
    void waitsAMinuteWhileItMissesHalfOfALargeGroup() {
        begin(50, 100);
        assertThat(watch.takeDeparted(60 * SECOND - 1)).isEmpty();
        assertThat(watch.takeDeparted(60 * SECOND)).hasSize(50);
    }

    @Test
    void aNewRootWaitsUntilMembersStopReturning() {
        begin(10, 20);
        for (int i = 1; i <= 9; i++) {
            assertThat(watch.takeDeparted(2 * SECOND * i)).isEmpty();
            watch.attached(member(9 + i), 2 * SECOND * i);
        }
        assertThat(watch.takeDeparted(21 * SECOND)).containsExactly("m19");
    }

    @Test
    void returningMembersPostponeAVerdictByAtMostAMinute() {
        begin(200, 300);
        for (int i = 1; i < 60; i++) {
            watch.attached(member(199 + i), i * SECOND);
            assertThat(watch.takeDeparted(i * SECOND)).isEmpty();
        }
        assertThat(watch.takeDeparted(60 * SECOND)).hasSize(41);
    }

    @Test
    void aFlappingMemberDoesNotPostponeTheVerdictsOfAnEstablishedRoot() {
        begin(100, 100);
        long now = 100 * SECOND;
        for (NodeId lost : List.of(member(1), member(2))) {
            watch.detached(lost);
            watch.startTimerIfMissing(lost.name(), now);
        }
        watch.attached(member(2), now + 2 * SECOND);
        assertThat(watch.takeDeparted(now + 3 * SECOND)).containsExactly("m1");
    }
}
