package dev.banyan.bench.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Operation.Published;
import dev.banyan.bench.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each batch is one message of its own publisher. Batches alternate between the nodes and the topics. */
class ReplayOrderChecksTest extends ConstructedHistory {
    private static Published stored(int batch, Result result) {
        String topic = Published.LEDGER_TOPICS.get(batch % 2);
        return new Published(
                Feature.DURABLE_TOPIC, topic, batch, 1, Ack.STORED, result, 1, result.succeeded() ? 1 : 0, List.of());
    }

    private void store(int... batches) {
        for (int batch : batches) {
            add(NODES.get(batch % 2), stored(batch, Result.SUCCESS));
        }
    }

    private void open() {
        add("b", new Observation.Opened(1, Published.LEDGER_PATTERN, Start.EARLIEST));
    }

    private void deliverAll(int... batches) {
        for (int batch : batches) {
            add("b", new Observation.Delivered(1, NODES.get(batch % 2) + "#1/" + batch, 1, batch, 0));
        }
    }

    private void replay(int... batches) {
        open();
        deliverAll(batches);
    }

    private Verdict.Tally tally() {
        return verdict().promises().stream()
                .filter(tally -> tally.id() == Promise.T6)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void everyPairOfAnOrderedReplayIsCounted() {
        store(1, 2, 3, 4);
        replay(1, 2, 3, 4);

        assertThat(violated()).isEmpty();
        assertThat(tally().checks()).isEqualTo(6);
    }

    @Test
    void skewedClocksAloneExcuseNoDisorderAcrossNodesAndTopics() {
        add("", new Incident.Skewed());
        store(1, 2, 3);
        replay(1, 3, 2);

        assertThat(violated()).containsExactly(Promise.T6);
    }

    @Test
    void aLiveMessageMustNotOvertakeTheBacklog() {
        store(1);
        open();
        store(2);
        deliverAll(2);

        assertThat(violated()).contains(Promise.T6);
    }

    @Test
    void aGapTakesThePlaceOfAMessage() {
        store(1, 2);
        open();
        add("b", new Observation.Gap(1, "b#1/1", 1, 1, "EXPIRED"));
        deliverAll(2);

        assertThat(violated()).containsExactly(Promise.T4);
    }

    @Test
    void concurrentUnacknowledgedAndLiveMessagesHaveNoOrder() {
        store(1);
        now -= 800;
        store(2);
        add("b", stored(3, LOST));
        store(4);
        open();
        store(5, 6);
        deliverAll(2, 1, 4, 3, 6, 5);

        assertThat(violated()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "PARTITION, true, 0, false",
        "PAUSE, true, 0, false",
        "PARTITION, false, 0, true",
        "PARTITION, true, 20, true",
        "DISK_FULL, true, 0, true",
        "CLOCK_JUMP, true, 0, true"
    })
    void onlyAnOutageWithSkewedClocksExcusesThePublisher(FaultKind kind, boolean skewed, int calm, boolean violated) {
        if (skewed) {
            add("", new Incident.Skewed());
        }
        fault(kind, "a", 5);
        now += calm * 1_000L;
        store(1, 2);
        now += 60_000;
        replay(2, 1);

        assertThat(tally().violations()).isEqualTo(violated ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "10, true"})
    void aSlowAcknowledgementShowsThatAStoreWasLeftOut(int calm, boolean violated) {
        add("", new Incident.Skewed());
        add("a", 1_200, stored(4, Result.SUCCESS));
        now += calm * 1_000L;
        store(1, 2);
        replay(4, 2, 1);

        assertThat(tally().violations()).isEqualTo(violated ? 1 : 0);
    }

    @Test
    void anOutageExcusesTheSubscriberOnlyFromThenOn() {
        store(1, 2, 3, 4);
        replay(2, 1);
        fault(FaultKind.PARTITION, "b", 5);
        deliverAll(4, 3);

        assertThat(tally().violations()).isEqualTo(1);
    }
}
