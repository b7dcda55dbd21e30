package dev.banyan.bench.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Incident.Cause;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Observation.Signal;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryExcusesTest extends ConstructedHistory {
    private void publishToSubscriber(int count) {
        subscribe(1, Start.LATEST);
        publish(count, Ack.SENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SLOW", "RELEASED"})
    void aGapWithoutAnyFaultIsAViolation(String cause) {
        publishToSubscriber(100);
        add("b", new Observation.Gap(1, "a#1/1", 1, 100, cause));

        assertThat(violated()).containsExactly(Promise.T2);
    }

    @ParameterizedTest
    @CsvSource({
        "PARTITION, b, 75, true",
        "PAUSE, a, 75, true",
        "PARTITION, b, 10, false",
        "PAUSE, c, 75, false",
        "DISK_FULL, b, 75, false",
        "CLOCK_JUMP, b, 75, false"
    })
    void onlyALongOutageBetweenTheTwoNodesExplainsAGap(FaultKind kind, String node, int seconds, boolean explains) {
        publishToSubscriber(1);
        fault(kind, node, seconds);
        add("b", new Observation.Gap(1, "a#1/1", 1, 1, "RELEASED"));

        assertThat(violated()).isEqualTo(explains ? List.of() : List.of(Promise.T2));
    }

    @ParameterizedTest
    @CsvSource({"SLOW_LINK, 0, false", "PARTITION, 0, true", "PARTITION, 60, false"})
    void aMemberThatIsGoneOnASlowLinkNeedsAnotherRecentOutage(FaultKind kind, int secondsBefore, boolean explains) {
        fault(kind, "b", 10);
        now += secondsBefore * 1_000L;
        fault(FaultKind.SLOW_LINK, "b", 28);
        add("a", new Observation.ReportedGone("b"));

        assertThat(violated()).isEqualTo(explains ? List.of() : List.of(Promise.M4));
    }

    @Test
    void anEarlierOutageExplainsNoGap() {
        fault(FaultKind.PARTITION, "b", 75);
        now += 60_000;
        publishToSubscriber(1);
        add("b", new Observation.Gap(1, "a#1/1", 1, 1, "RELEASED"));

        assertThat(violated()).containsExactly(Promise.T2);
    }

    @ParameterizedTest
    @CsvSource({"PAUSE, b, true", "STARVE, c, true", "SLOW_LINK, c, true", "PAUSE, c, false", "DISK_FULL, b, false"})
    void aLateMessageNeedsAFaultThatCanHaveDelayedIt(FaultKind kind, String node, boolean explains) {
        publishToSubscriber(1);
        fault(kind, node, 75);
        deliver(1, 1);

        assertThat(violated()).isEqualTo(explains ? List.of() : List.of(Promise.T2));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "3600, false"})
    void theEndOfASubscriptionExcusesOnlyMessagesInTransit(int secondsLater, boolean excuses) {
        subscribe(1, Start.LATEST);
        publish(1, Ack.ALL, 1);
        now += secondsLater * 1_000L;
        stop("b", Cause.SIGKILL);
        add("b", new Observation.Notified(1, Signal.CLOSED));

        assertThat(violated()).isEqualTo(excuses ? List.of() : List.of(Promise.T2, Promise.T3));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "240, false"})
    void theStopOfASourceExcusesOnlyFilesInTransit(int secondsLater, boolean excuses) {
        send(1, Result.failure("gone"));
        now += secondsLater * 1_000L;
        stop("a", Cause.SIGKILL);

        assertThat(violated()).isEqualTo(excuses ? List.of() : List.of(Promise.F5));
    }

    @Test
    void aLaterUpgradeExcusesNoLostMessage() {
        subscribe(1, Start.LATEST);
        publish(1, Ack.ALL, 1);
        add("c", new Incident.Upgraded());

        assertThat(violated()).isEqualTo(List.of(Promise.T2, Promise.T3));
    }
}
