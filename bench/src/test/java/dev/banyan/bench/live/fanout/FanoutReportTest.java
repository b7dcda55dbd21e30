package dev.banyan.bench.live.fanout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.banyan.bench.live.Latencies;
import dev.banyan.bench.options.Parsed;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FanoutReportTest {
    private static FanoutOptions options(long perSecond) {
        return Parsed.options(
                FanoutOptions.class,
                "--contestants banyan,tcp-tree,jgroups,aeron --window 0 --seconds 1 --rate " + perSecond);
    }

    private static FanoutTurn turn(double perSecond, double p99Millis) {
        return new FanoutTurn(
                5, perSecond, 2, 0, 1_000_000, new Latencies.Figures(1, p99Millis, p99Millis, p99Millis, 10), 1, 0, 0);
    }

    private static Map<Contestant, List<FanoutTurn>> turns() {
        Map<Contestant, List<FanoutTurn>> turns = new LinkedHashMap<>();
        turns.put(Contestant.BANYAN, List.of(turn(300, 1), turn(300, 2), turn(300, 3)));
        turns.put(Contestant.TCP_TREE, List.of(turn(600, 1), turn(600, 1), turn(600, 1)));
        turns.put(Contestant.JGROUPS, List.of(turn(100, 4), turn(100, 4), turn(100, 4)));
        turns.put(Contestant.AERON, Arrays.asList(turn(150, 8), null, turn(50, 2)));
        return turns;
    }

    @Test
    void comparesWithTheBestOfTheOthersInEachRound() {
        FanoutReport report = FanoutReport.of(options(1000), turns(), Map.of());

        assertThat(report.banyan().rateToBestRival()).isEqualTo(3); // 2, 3, 3
        assertThat(report.banyan().rateToTcpTree()).isEqualTo(0.5);
        assertThat(report.banyan().p99ToBestRival()).isEqualTo(0.5); // 0.25, 0.5, 1.5
    }

    @Test
    void aFailedTurnIsToldAndLeftOut() {
        FanoutReport report = FanoutReport.of(options(0), turns(), Map.of(Contestant.AERON, List.of("it went away")));

        FanoutReport.Figures aeron = report.contestants().get("aeron");
        assertThat(aeron.messagesPerSecond().runs()).isEqualTo(2);
        assertThat(aeron.failures()).containsExactly("it went away");
        assertThat(aeron.lost()).isEqualTo(2);
        assertThat(aeron.cpuMicrosPerDelivery().median()).isCloseTo(2, within(1e-9));
    }

    @Test
    void delaysAreToldAtAFixedRateOnly() {
        FanoutReport report = FanoutReport.of(options(0), turns(), Map.of());

        assertThat(report.mode()).isEqualTo("closed-loop");
        assertThat(report.contestants().get("banyan").p99Millis()).isNull();
        assertThat(report.banyan().p99ToBestRival()).isNull();
    }

    @Test
    void aContestantThatNeverSucceededHasNoFigures() {
        Map<Contestant, List<FanoutTurn>> turns = turns();
        turns.put(Contestant.JGROUPS, Arrays.asList(null, null, null));

        assertThat(FanoutReport.of(options(0), turns, Map.of())
                        .contestants()
                        .get("jgroups")
                        .messagesPerSecond())
                .isNull();
    }

    @Test
    void aSubscriberCountsTheMessagesOfItsTurnAlone() {
        Tally tally = new Tally(next -> {});
        tally.beginTurn(10);
        tally.beginMeasurement(false);
        for (long number : new long[] {9, 10, 11, 11, 13}) {
            tally.received(ByteBuffer.allocate(16).putLong(0, number), 0);
        }

        assertThat(tally.endMeasurement().received()).isEqualTo(3);
        assertThat(tally.hasReached(14)).isTrue();
        assertThat(tally.anomalies(14)).isEqualTo(new Tally.Anomalies(1, 1, 0));
    }

    @Test
    void refusesOptionsThatMeanNothing() {
        assertThatThrownBy(() -> Contestant.of("smoke-signals")).hasMessageContaining("tcp-tree");
        assertThatThrownBy(() -> Parsed.options(FanoutOptions.class, "--size 8"))
                .hasMessageContaining("--size must be 16 to");
        assertThatThrownBy(() -> Parsed.options(FanoutOptions.class, "--contestants tcp-tree,tcp-tree"))
                .hasMessageContaining("without duplicates");
    }
}
