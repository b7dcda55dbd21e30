package dev.banyan.overlay.group.seed.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeedCoreTest {
    private static final SeedCore.Endpoints DIRECT = new SeedCore.Endpoints("10.0.0.2", "10.0.0.2");
    private static final String GROUP = "main";
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final NodeId SELF = edge(0);
    private static final NodeId SEED = new NodeId("core", 1, "core:7350");

    private record Request(long nanos, SeedAddress seed, SeedMessage.Introduce message) {}

    private final List<Request> requests = new ArrayList<>();
    private final List<SeedMessage> responses = new ArrayList<>();
    private final List<List<NodeId>> introductions = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<List<SeedAddress>> saved = new ArrayList<>();
    private final Cluster cluster = new Cluster();
    private final List<SeedMessage.Check> checks = new ArrayList<>();
    private final List<NodeId> dialledBack = new ArrayList<>();
    private final List<String> publicAddresses = new ArrayList<>();
    private String observedHost = DIRECT.localHost();
    private long now;

    @Test
    void aNodeThatFindsNobodyBacksOffButKeepsAskingItsSeedsAndSaysSo() {
        List<SeedAddress> remembered = IntStream.range(1, 33)
                .mapToObj(i -> SeedAddress.of("e" + i, "host:" + i))
                .toList();
        SeedCore core = edgeNode(List.of("s:1", "s:2", "s:3"), remembered);
        core.unreachable(now, "s:1", "connection refused", SeedFailure.DOWN);
        run(core, 600);

        assertThat(requests.subList(0, 3))
                .allMatch(request -> request.seed().name().isEmpty());
        assertThat(requests).hasSizeBetween(60, 140);
        assertThat(requests).extracting(Request::seed).containsAll(remembered);
        assertThat(requests)
                .anyMatch(r -> r.nanos() >= 570 * SECOND && r.seed().name().isEmpty());
        assertThat(introductions).isEmpty();
        assertThat(warnings).hasSize(4).allMatch(text -> text.contains("s:1: connection refused"));
    }

    @Test
    void aWaitingNodeAsksNewSeedsAtOnceAndForgetsTheFormerOnes() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        core.unreachable(now, "s:1", "connection refused", SeedFailure.DOWN);
        run(core, 600);
        requests.clear();

        core.setSeeds(now, List.of("s:2", "s:3"));

        assertThat(requests).extracting(request -> request.seed().address()).containsExactlyInAnyOrder("s:2", "s:3");
        assertThat(core.describeWait(now)).contains("s:2").doesNotContain("s:1");
    }

    @Test
    void aMemberNeedsNoResponseFromNewSeeds() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        answer(core, 0, List.of(SEED));

        core.setSeeds(now, List.of("s:2"));

        assertThat(core.hasRespondingSeed()).isTrue();
        assertThat(requests).hasSize(1);
    }

    @Test
    void aRootThatHasLostTheCoreNodesWarnsIfItsSeedsKeepFailing() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        answer(core, 0, List.of(SEED));
        core.treeChanged(now, GROUP, new TreeEvent.RootChanged(SEED));
        core.treeChanged(now, GROUP, new TreeEvent.RootChanged(SELF));
        for (int i = 0; i < 4; i++) {
            assertThat(warnings).isEmpty();
            core.unreachable(now, "s:1", "the proxy rejected the password", SeedFailure.SLOW);
            run(core, 10);
        }

        assertThat(warnings).singleElement().asString().contains("may be cut off", "the proxy rejected the password");
    }

    @Test
    void aSeedThatHasJustRestartedDoesNotMakeANewcomerFoundASecondTree() {
        SeedCore core = edgeNode(List.of("s:1", "s:2"), List.of());
        answer(core, 0, List.of());
        answer(core, 1, List.of(edge(5)));
        run(core, 2);

        assertThat(introductions).containsExactly(List.of(edge(5)));
    }

    @Test
    void theFirstMemberFoundsTheTreeAndAnnouncesItToAllCoreNodes() {
        SeedCore core = edgeNode(List.of("load-balancer:1"), List.of());
        answer(core, 0, List.of());
        assertThat(introductions).containsExactly(List.of());

        core.treeChanged(now, GROUP, new TreeEvent.RootChanged(SELF));
        run(core, 60);
        requests.clear();
        run(core, 10);

        assertThat(requests).allMatch(request -> request.message().root());
        assertThat(requests)
                .extracting(Request::seed)
                .containsExactlyInAnyOrder(
                        SeedAddress.configured("load-balancer:1"), SeedAddress.of("core", "core:7360"));
    }

    @Test
    void anAttachedMemberIsSilentUntilItHasLostItsParentForLong() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        answer(core, 0, List.of(SEED));
        attach(core, TreeEvent.Cause.JOINED);
        assertThat(core.nextWakeNanos()).isEqualTo(TreeProtocol.NEVER);

        requests.clear();
        core.treeChanged(now, GROUP, new TreeEvent.Orphaned(SEED, TreeEvent.Cause.PARENT_LOST, ""));
        run(core, 3);
        assertThat(requests).isEmpty();
        run(core, 5);
        assertThat(requests).isNotEmpty();
    }

    @Test
    void rootsLearnOfEachOtherAndAreForgottenWhenTheyFallSilent() {
        SeedCore seed = coreNode();
        seed.received(now, edge(1), DIRECT, new SeedMessage.Introduce(1, GROUP, 1, true, List.of(edge(3))));
        seed.received(now, edge(2), DIRECT, new SeedMessage.Introduce(1, GROUP, 1, true, List.of()));
        now += 60 * SECOND;
        seed.received(now, edge(4), DIRECT, newcomer());

        assertThat(responses)
                .map(response -> ((SeedMessage.Introduction) response).members())
                .containsExactly(List.of(), List.of(edge(1), edge(3)), List.of());
    }

    @Test
    void aNodeThatOnlyDialsOutIsNeverNamed() {
        SeedCore seed = coreNode();
        seed.received(now, NodeId.outbound("runner", 1), DIRECT, newcomer());
        seed.received(now, edge(1), DIRECT, newcomer());

        assertThat(((SeedMessage.Introduction) responses.get(1)).members()).isEmpty();
    }

    @Test
    void aNodeWithAnUnprintableAddressIsNeverNamed() {
        SeedCore seed = coreNode();
        seed.received(now, NodeId.edge("odd", 1, "two words:1"), DIRECT, newcomer());
        seed.received(now, edge(1), DIRECT, newcomer());

        assertThat(((SeedMessage.Introduction) responses.get(1)).members()).isEmpty();
    }

    @Test
    void aThousandSimultaneousNewcomersAreSpreadOverTenSeconds() {
        SeedCore seed = coreNode();
        IntStream.range(0, 1000).forEach(i -> seed.received(now, edge(i), DIRECT, newcomer()));

        List<Long> waits = responses.stream()
                .filter(SeedMessage.RetryLater.class::isInstance)
                .map(response -> ((SeedMessage.RetryLater) response).millis())
                .toList();
        assertThat(waits).hasSize(936).doesNotHaveDuplicates().isSorted().endsWith(10_000L);
    }

    @Test
    void anEdgeReportsWhyTheCoreDoesNotAdmitIt() {
        cluster.obstacle = Optional.of("upgrade old-1 first");
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        coreNode().received(now, SELF, DIRECT, requests.get(0).message());
        core.received(now, SEED, DIRECT, responses.get(0));
        run(core, 3);

        assertThat(cluster.hasEdges).isFalse();
        assertThat(core.refusal()).contains("s:1: upgrade old-1 first");
        assertThat(notices).singleElement().asString().contains("old-1");
        // A core node that is starting responds in the same way.
        assertThat(warnings).isEmpty();

        run(core, 27);
        assertThat(warnings).singleElement().asString().contains("old-1");
    }

    @Test
    void aSeedThatStartsLateCausesNoWarning() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        core.unreachable(now, "s:1", "connection refused", SeedFailure.DOWN);
        run(core, 25);
        answer(core, requests.size() - 1, List.of(edge(5)));
        core.treeChanged(now, GROUP, new TreeEvent.RootChanged(edge(5)));
        run(core, 60);

        assertThat(notices).singleElement().asString().contains("s:1: connection refused");
        assertThat(warnings).isEmpty();
    }

    @Test
    void seedsThatAreAllDownCauseAWarningAfterHalfAMinute() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        core.unreachable(now, "s:1", "connection refused", SeedFailure.DOWN);
        run(core, 30);

        assertThat(warnings).singleElement().asString().contains("check that banyan.edge-seeds");
    }

    @Test
    void slowSeedsCauseAWarningOnlyAfterTwoMinutes() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        core.unreachable(now, "s:1", "no response within 5 s", SeedFailure.SLOW);
        run(core, 119);
        assertThat(warnings).isEmpty();

        run(core, 1);
        assertThat(warnings).hasSize(1);
    }

    @Test
    void aRejectedCertificateCausesAWarningWithinSeconds() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        core.unreachable(now, "s:1", "untrusted certificate", SeedFailure.REJECTED);
        run(core, 3);

        assertThat(warnings).singleElement().asString().contains("s:1: untrusted certificate");
    }

    @Test
    void aCoreNodeSendsNothingBeforeTheFirstEdgeAndACheckAdmitsNone() {
        SeedCore core = coreNode();
        core.joined(now, GROUP, SEED);
        core.treeChanged(now, GROUP, new TreeEvent.RootChanged(SEED));
        core.received(now, edge(1), DIRECT, new SeedMessage.Check(1));
        run(core, 60);

        assertThat(requests).isEmpty();
        assertThat(cluster.hasEdges).isFalse();
    }

    @Test
    void changingContactsAreSavedRarely() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        for (int i = 1; i <= 60; i++) {
            core.contactsChanged(now, GROUP, List.of(SELF, edge(i)));
            run(core, 1);
        }

        assertThat(saved).hasSize(4);
        assertThat(saved.get(3)).hasSize(32).doesNotContain(SeedAddress.of("e0", "host:0"));
    }

    @Test
    void aNodeWhoseAddressIsNotTranslatedNeedsNoTest() {
        answer(edgeNode(List.of("s:1"), List.of()), 0, List.of(SEED));

        assertThat(responses).isEmpty();
        assertThat(introductions).containsExactly(List.of(SEED));
    }

    private SeedCore translatedNode() {
        SeedCore core = edgeNode(List.of("s:1"), List.of());
        observedHost = "203.0.113.7";
        answer(core, 0, List.of(SEED));
        assertThat(responses).containsExactly(new SeedMessage.DialBack());
        assertThat(introductions).isEmpty();
        return core;
    }

    @Test
    void aTranslatedNodeThatTheSeedReachesIsNotBehindNat() {
        SeedCore core = translatedNode();
        core.dialledBack(now, SEED);

        assertThat(introductions).containsExactly(List.of(SEED));
        assertThat(publicAddresses).isEmpty();
    }

    @Test
    void aNodeLearnsThatItIsBehindNatBeforeItsGroupStarts() {
        SeedCore core = translatedNode();
        core.dialledBack(now, edge(9));
        run(core, 2);

        assertThat(publicAddresses).containsExactly("203.0.113.7");
        assertThat(introductions).containsExactly(List.of(SEED));
    }

    @Test
    void aCheckWithoutAResponseIsRepeatedWithinSeconds() {
        SeedCore core = translatedNode();
        while (checks.isEmpty()) {
            run(core, 1);
        }
        run(core, 13);

        assertThat(checks).hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    void aLateConnectionCorrectsTheResult() {
        SeedCore core = translatedNode();
        run(core, 2);
        core.dialledBack(now, SEED);

        assertThat(publicAddresses).containsExactly("203.0.113.7", "");
    }

    @Test
    void aNodeBehindNatLearnsItsNewAddressAfterLosingItsParent() {
        SeedCore core = translatedNode();
        run(core, 2);
        attach(core, TreeEvent.Cause.PARENT_LOST);
        run(core, 4);
        core.received(
                now,
                SEED,
                DIRECT,
                new SeedMessage.Introduction(
                        checks.get(0).sequence(), List.of(), List.of(), Optional.of("203.0.113.8"), Optional.empty()));
        run(core, 2);

        assertThat(publicAddresses).containsExactly("203.0.113.7", "203.0.113.8");
    }

    @Test
    void aSeedDialsBackOnlyTheEdgeNodeThatAsked() {
        SeedCore seed = coreNode();
        for (NodeId sender : List.of(edge(1), NodeId.outbound("runner", 1), SEED)) {
            seed.received(now, sender, DIRECT, new SeedMessage.DialBack());
        }

        assertThat(dialledBack).containsExactly(edge(1));
        assertThat(responses).isEmpty();
    }

    private static NodeId edge(int number) {
        return NodeId.edge("e" + number, 1, "host:" + number);
    }

    private static SeedMessage newcomer() {
        return new SeedMessage.Introduce(1, GROUP, 1, false, List.of());
    }

    private void answer(SeedCore core, int request, List<NodeId> members) {
        long sequence = requests.get(request).message().sequence();
        core.received(
                now,
                SEED,
                DIRECT,
                new SeedMessage.Introduction(
                        sequence, members, cluster.cores().subList(0, 1), Optional.of(observedHost), Optional.empty()));
    }

    private void attach(SeedCore core, TreeEvent.Cause cause) {
        core.treeChanged(
                now,
                GROUP,
                new TreeEvent.ParentChanged(Optional.empty(), Optional.of(SEED), cause, 0, 0, 0, Optional.empty()));
    }

    private void run(SeedCore core, int seconds) {
        long end = now + seconds * SECOND;
        while (core.nextWakeNanos() <= end) {
            now = Math.max(now, core.nextWakeNanos());
            core.tick(now);
        }
        now = end;
    }

    private SeedCore edgeNode(List<String> seeds, List<SeedAddress> remembered) {
        SeedCore core = create(new SeedCore.Start(
                "host:0", seeds, false, new RememberedNetwork(remembered, ""), Optional.empty(), false));
        core.joined(now, GROUP, SELF);
        return core;
    }

    private SeedCore coreNode() {
        return create(
                new SeedCore.Start("core:7360", List.of(), false, RememberedNetwork.NONE, Optional.of(cluster), false));
    }

    private SeedCore create(SeedCore.Start start) {
        return new SeedCore(start, new SplittableRandom(1), new SeedCore.Actions() {
            @Override
            public void dialBack(NodeId node) {
                dialledBack.add(node);
            }

            @Override
            public void publicAddressChanged(String publicAddress) {
                publicAddresses.add(publicAddress);
            }

            @Override
            public void ask(SeedAddress seed, SeedMessage message) {
                if (message instanceof SeedMessage.Check check) {
                    checks.add(check);
                } else {
                    requests.add(new Request(now, seed, (SeedMessage.Introduce) message));
                }
            }

            @Override
            public void respond(NodeId to, SeedMessage message) {
                responses.add(message);
            }

            @Override
            public void introduced(String group, List<NodeId> members) {
                introductions.add(members);
            }

            @Override
            public void remember(RememberedNetwork network) {
                saved.add(network.contacts());
            }

            @Override
            public void logInfo(String message) {
                notices.add(message);
            }

            @Override
            public void warn(String message) {
                warnings.add(message);
            }
        });
    }

    private static final class Cluster implements CoreCluster {
        Optional<String> obstacle = Optional.empty();
        boolean hasEdges;

        @Override
        public List<Core> cores() {
            return List.of(new Core("core", "core:7350", "core:7360"), new Core("other", "other:7350", "other:7360"));
        }

        @Override
        public boolean hasEdges() {
            return hasEdges;
        }

        @Override
        public Optional<String> edgeRefusalReason() {
            return obstacle;
        }

        @Override
        public Optional<String> admitEdge() {
            hasEdges |= obstacle.isEmpty();
            return obstacle;
        }
    }
}
