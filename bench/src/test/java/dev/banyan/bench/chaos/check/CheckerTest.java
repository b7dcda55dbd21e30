package dev.banyan.bench.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Incident.Cause;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Observation.Signal;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CheckerTest extends ConstructedHistory {
    @Test
    void theManualListsExactlyThePromisesThatAreChecked() throws IOException {
        String page = Files.readString(Path.of("../overlay/docs/guides/delivery-guarantees.md"));

        assertThat(Pattern.compile("\\*\\*([A-Z]\\d)\\b")
                        .matcher(page)
                        .results()
                        .map(id -> Promise.valueOf(id.group(1))))
                .containsExactlyInAnyOrder(Promise.values());
    }

    @Test
    void versionsThatArriveInOrderViolateNothing() {
        send(1, Result.SUCCESS, "b");
        receive(1);
        send(2, Result.SUCCESS, "b");
        receive(2);

        assertThat(violated()).isEmpty();
    }

    @Test
    void aDamagedCopyIsAViolationUnlessTheRunDamagedThatFile() {
        add("b", new Incident.Corrupted("received/f", "inode 1"));
        add("b", new Observation.Read("f", new Copy(1, List.of(new Copy.Defect("differs", "inode 1")))));
        assertThat(violated()).isEmpty();

        add("b", new Observation.Read("f", new Copy(2, List.of(new Copy.Defect("differs", "inode 2")))));
        assertThat(violated()).containsExactly(Promise.F1);
    }

    @Test
    void aPowerLossMayUndoOnlyAVersionThatWasNotReported() {
        send(1, Result.SUCCESS, "b");
        receive(1);
        send(2, LOST);
        add("b", new Observation.Read("f", Copy.of(2)));
        stop("b", Cause.POWER_LOSS);
        receive(1);
        assertThat(violated()).isEmpty();

        add("b", new Observation.Read("f", Copy.NONE));
        assertThat(violated()).contains(Promise.F2);
    }

    @Test
    void anEarlierSendThatReplacesALaterOneIsShownWithTheFaultBetweenThem() {
        send(1, Result.failure("gone"));
        send(2, Result.failure("gone"));
        receive(2);
        add("", new Incident.Fault(FaultKind.PAUSE, List.of("b"), ""));
        add("", new Incident.Fault(FaultKind.PAUSE, List.of("c"), ""));
        receive(1);

        assertThat(violated()).containsExactly(Promise.F3, Promise.F5, Promise.H2);
        assertThat(verdict().violations().get(0).history())
                .extracting(Violation.Step::text)
                .containsExactly(
                        "send f v2: failed with 1 (gone); 1 of 1 verified []",
                        "f is v2",
                        "fault pause on b",
                        "f is v1");
    }

    @Test
    void aSendWithoutAResultMayTakeEffectLate() {
        send(1, LOST);
        send(2, Result.SUCCESS, "b");
        receive(2);
        receive(1);

        assertThat(violated()).isEmpty();
    }

    @Test
    void aConsumedFileMustNotReturn() {
        send(1, Result.SUCCESS, "b");
        receive(1);
        add("b", new Observation.Consumed("f"));
        add("b", new Observation.Read("f", Copy.NONE));
        assertThat(violated()).isEmpty();

        receive(1);
        assertThat(violated()).containsExactly(Promise.F4);
    }

    @Test
    void aMissingHookRunIsPendingUntilItHappens() {
        send(1, Result.SUCCESS, "b");
        add("b", new Observation.Read("f", Copy.of(1)));
        assertThat(violated()).containsExactly(Promise.H1);
        assertThat(verdict().pending()).isTrue();

        add("b", new Observation.HookRan("f", "digest", 1));
        assertThat(verdict().pending()).isFalse();
    }

    @Test
    void aSendThatExitsWithZeroMustHaveReachedAllRecipients() {
        add("a", new Operation.Sent(Feature.SEND, "f", 1, Result.SUCCESS, true, 2, 1, List.of("b")));
        receive(1);

        assertThat(violated()).containsExactly(Promise.X1);
    }

    private void deploy(int version, String member) {
        add(
                "a",
                new Operation.Deployed(
                        "shop", version, member, List.of(member), TOGETHER, false, Result.SUCCESS, List.of(member)));
    }

    private void status(String state, int version) {
        heal();
        Map<String, Observation.Target> members = Map.of("b", new Observation.Target(state, "id" + version, ""));
        add("a", new Observation.Rollout("shop", "generation", "SUCCEEDED", members, false));
    }

    @Test
    void aRollbackToTheVersionOfAnotherSelectorIsAViolation() {
        deploy(1, "a");
        activate("a", 1);
        deploy(2, "b");
        activate("b", 2);
        add("a", new Operation.RolledBack("shop", Result.SUCCESS, true, Map.of("b", "id1")));
        activate("b", 1);
        status("CURRENT", 1);

        assertThat(violated()).containsExactly(Promise.D1);
    }

    @Test
    void aMemberThatIsReportedAsCurrentMustRunTheVersion() {
        deploy(1, "b");
        activate("b", 1);
        deploy(2, "b");
        add("b", new Observation.Read("shop", Copy.of(1)));
        status("BEHIND", 1);

        assertThat(violated()).containsExactly(Promise.D2, Promise.D3, Promise.X1);
    }

    @Test
    void aStaleDownloadAndALostCacheEntryAreViolations() {
        add("a", new Operation.Downloaded("get", 2, false, Result.SUCCESS, Copy.of(1)));
        add("a", new Operation.Downloaded("get", 2, true, Result.failure("not cached"), Copy.NONE));

        assertThat(violated()).containsExactly(Promise.G1, Promise.G2);
    }

    @Test
    void aReadyMemberMustServeThePushAndAllMustConvergeOnIt() {
        add("a", new Operation.Pushed("image", 1, Result.SUCCESS, 0, NODES));
        add("a", new Operation.Pushed("image", 2, Result.SUCCESS, 0, NODES));
        heal();
        add("a", new Observation.Pulled("image", new Copy(2, List.of(new Copy.Defect("wrong blob", "")))));
        add("b", new Observation.Pulled("image", Copy.of(1)));

        assertThat(violated()).containsExactly(Promise.I1, Promise.I2, Promise.I3);
    }

    @Test
    void anImageMustConvergeUnlessItsOnlyCopyWasCorrupted() {
        add("a", new Operation.Pushed("image", 1, Result.SUCCESS, 0, List.of("a")));
        assertThat(violated()).containsExactly(Promise.I3);

        add("", new Incident.Fault(FaultKind.CORRUPT, List.of("a"), ""));
        assertThat(violated()).isEmpty();

        add("b", new Observation.Pulled("image", Copy.of(1)));
        assertThat(violated()).containsExactly(Promise.I3);
    }

    @Test
    void aDuplicateIsAViolation() {
        subscribe(1, Start.LATEST);
        publish(1, Ack.SENT);
        deliver(1, 1);
        deliver(1, 1);

        assertThat(violated()).containsExactly(Promise.T1);
    }

    @Test
    void aLostMessageNeedsAGap() {
        subscribe(1, Start.LATEST);
        publish(1, Ack.SENT);
        fault(FaultKind.PARTITION, "b", 75);
        assertThat(violated()).containsExactly(Promise.T2);

        add("b", new Observation.Gap(1, "a#1/1", 1, 1, "RELEASED"));
        assertThat(violated()).isEmpty();
    }

    @Test
    void anInterruptionExcusesALostMessageOnlyIfItsNodeHasStoppedSince() {
        subscribe(1, Start.LATEST);
        publish(1, Ack.SENT);
        fault(FaultKind.PARTITION, "b", 40);
        add("b", new Observation.Notified(1, Signal.INTERRUPTED));
        assertThat(violated()).containsExactly(Promise.T2);

        stop("a", Cause.SIGKILL);
        assertThat(violated()).isEmpty();
    }

    @Test
    void aMemberMayWaitForAVersionOnlyIfTheCopiesOfItsPeersWereCorrupted() {
        fault(FaultKind.PAUSE, "b", 5);
        add("a", new Operation.Deployed("shop", 1, "", NODES, TOGETHER, false, Result.SUCCESS, List.of("a")));
        activate("a", 1);
        heal();
        Map<String, Observation.Target> members = Map.of(
                "a", new Observation.Target("CURRENT", "id1", ""), "b", new Observation.Target("WAITING", "", ""));
        add("a", new Observation.Rollout("shop", "generation", "SUCCEEDED", members, false));
        assertThat(violated()).containsExactly(Promise.D3);

        members = Map.of("a", members.get("a"), "b", new Observation.Target("FAILED", "", "cannot download it"));
        add("a", new Observation.Rollout("shop", "generation", "SUCCEEDED", members, false));
        assertThat(violated()).containsExactly(Promise.D3);

        add("a", new Incident.Corrupted("received/shop.versions/1/files/data", "inode"));
        add("a", new Observation.Rollout("shop", "generation", "SUCCEEDED", members, false));
        assertThat(violated()).isEmpty();
    }

    @Test
    void aDeploymentThatAllNodesHaveLostIsAViolation() {
        deploy(1, "b");
        activate("b", 1);
        heal();
        NODES.forEach(node -> add(node, new Observation.Rollout("shop", "", "not found", Map.of(), false)));

        assertThat(violated()).containsExactly(Promise.D3);
    }

    @Test
    void aMessageMayVanishWithItsPublishersNode() {
        subscribe(1, Start.LATEST);
        publish(1, Ack.SENT);
        stop("a", Cause.SIGKILL);

        assertThat(violated()).isEmpty();
    }

    @Test
    void aSubscriptionThatHasEndedMustNotHaveSkippedAMessage() {
        subscribe(1, Start.LATEST);
        publish(3, Ack.SENT);
        deliver(1, 1);
        deliver(1, 3);
        add("b", new Observation.Notified(1, Signal.CLOSED));

        assertThat(violated()).containsExactly(Promise.T2);
    }

    @Test
    void aReceiptMustNotCountAMemberTwice() {
        subscribe(1, Start.LATEST);
        publish(1, Ack.ALL, 2);
        deliver(1, 1);

        assertThat(violated()).containsExactly(Promise.T3);
    }

    @Test
    void aStoredMessageMustReachAReplayAndADurableName() {
        subscribe(1, Start.NAME);
        publish(1, Ack.STORED);
        subscribe(2, Start.EARLIEST);
        assertThat(violated()).containsExactly(Promise.T4, Promise.T5);

        deliver(1, 1);
        deliver(2, 1);
        assertThat(violated()).isEmpty();
    }

    @Test
    void aReplicaMustNotReturnToAnOlderValue() {
        add("a", new Operation.Put(1, Result.SUCCESS));
        add("a", new Operation.Put(2, Result.SUCCESS));
        NODES.forEach(node -> add(node, new Observation.Table(Map.of("a", 2L))));
        assertThat(violated()).isEmpty();

        add("b", new Observation.Table(Map.of("a", 1L)));
        assertThat(violated()).containsExactly(Promise.S1, Promise.S2);
    }

    @Test
    void aResponderMustNotRunTwiceForOneQuery() {
        add("b", new Observation.Responded("q1"));
        add("b", new Observation.Responded("q1"));

        assertThat(violated()).containsExactly(Promise.Q1);
    }

    @Test
    void aQueryResultMustNameTheMembersThatDidNotRespond() {
        Map<String, String> both = Map.of("a", "a q3", "b", "b q3");
        add("a", new Operation.Asked("q1", Result.SUCCESS, Map.of("a", "a q1"), Set.of("b"), 2));
        add("a", new Operation.Asked("q3", Result.SUCCESS, both, Set.of(), 2));
        assertThat(violated()).isEmpty();

        add("a", new Operation.Asked("q2", Result.SUCCESS, Map.of("a", "a q2"), Set.of(), 2));
        add("a", new Operation.Asked("q3", Result.SUCCESS, both, Set.of(), 2));
        assertThat(violated()).containsExactly(Promise.Q1);
    }

    @Test
    void twoTreesAnExitAndAnUnknownRevocationAreViolations() {
        stop("b", Cause.UNEXPECTED);
        add("a", new Operation.Revoked("guest", Result.SUCCESS, false));
        heal();
        add("b", new Observation.View("", "b", Set.of("b"), Set.of()));

        assertThat(violated()).containsExactly(Promise.M1, Promise.M2, Promise.M3);
    }

    @Test
    void theLastDeploymentMustReachAllMembersAndReportThemAsCurrent() {
        heal();
        add("a", new Operation.Deployed("shop", 1, "all", NODES, TOGETHER, false, Result.SUCCESS, List.of("a")));
        activate("a", 1);
        assertThat(violated()).contains(Promise.L1);

        activate("b", 1);
        assertThat(violated()).containsExactly(Promise.D2, Promise.L1);
    }

    @Test
    void aWorkloadWithoutProgressFailsTheRun() {
        features.add(Feature.STATE);
        add("a", new Operation.Put(1, LOST));

        assertThat(violated()).containsExactly(Promise.L1);
    }

    private static Observation.Usage usage(long amount) {
        return new Observation.Usage(Stream.of(Observation.Resource.values())
                .collect(Collectors.toMap(resource -> resource, any -> amount)));
    }

    @Test
    void growthIsALeakUnlessItEndsInTheFirstThird() {
        for (int minute = 0; minute < 90; minute++) {
            now = minute * 60_000L;
            add("a", usage(40L + Math.min(minute, 25)));
        }
        assertThat(violated()).isEmpty();

        for (int minute = 0; minute < 90; minute++) {
            now += 60_000;
            add("b", usage(40L + minute / 4));
        }
        assertThat(violated()).containsExactly(Promise.R1);
    }
}
