package dev.banyan.overlay.group.membership.core;

import static dev.banyan.overlay.group.membership.core.TestMembership.starting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.DowningStatus;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MembershipCoreTest {
    private static final NodeId SELF = node("self", 9);

    private final MembershipCore core = TestMembership.core(SELF, List.of("s1:1", "s2:1"), List.of());
    private long nowNanos;

    private static NodeId node(String name, int number) {
        return new NodeId(name, 1, "host" + number + ":1");
    }

    private static ClusterPeer peer(NodeId node) {
        return new ClusterPeer(node.name(), node.address(), "Up", true, false, true, true, "0.3.0", false);
    }

    private List<MembershipEffect> changed(NodeId... others) {
        return core.clusterChanged(
                nowNanos, true, Stream.of(others).map(MembershipCoreTest::peer).toList());
    }

    /** What the core wants in the next seconds. */
    private List<MembershipEffect> pass(int seconds) {
        List<MembershipEffect> effects = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            effects.addAll(core.tick(nowNanos));
        }
        effects.removeIf(e -> e instanceof MembershipEffect.SaveAddresses
                || e instanceof MembershipEffect.Probe
                || e instanceof MembershipEffect.Diagnose);
        return effects;
    }

    /** A member that was downed and whose new ActorSystem runs. */
    private List<MembershipEffect> downed(NodeId... known) {
        core.started(nowNanos);
        changed(known);
        core.selfRemoved(nowNanos);
        return core.started(nowNanos);
    }

    @Test
    void aNodeWithSeedsAsksThemAndFoundsNothing() {
        assertThat(core.started(0)).containsExactly(new MembershipEffect.Probe(List.of("s1:1", "s2:1")));
        core.setRoots(Map.of("g", SELF));
        // After 30 s, and then at doubling intervals.
        assertThat(pass(3600))
                .hasOnlyElementsOfType(MembershipEffect.Warn.class)
                .hasSize(6);
    }

    @Test
    void aSearchingNodeReplacesItsActorSystemIfASeedIsQuarantined() {
        core.started(0);
        core.quarantined(0, "s1:1");

        assertThat(pass(9)).isEmpty();
        assertThat(pass(1))
                .containsExactly(new MembershipEffect.Rebuild("the control connection to s1:1 has failed permanently"));
        core.started(nowNanos);
        assertThat(pass(20)).isEmpty();
        assertThat(changed(node("s1", 1)))
                .hasOnlyElementsOfType(MembershipEffect.Restored.class)
                .hasSize(1);
    }

    @Test
    void aQuarantineIsIgnoredIfItConcernsNoSeedOrAnotherSeedAnswers() {
        core.started(0);
        core.quarantined(0, "stranger:1");
        assertThat(pass(15)).isEmpty();

        core.quarantined(nowNanos, "s1:1");
        core.probeAnswered(nowNanos, "s2:1", new ClusterSize(3, "s2:1"));
        assertThat(pass(12)).isEmpty();
    }

    @Test
    void aNodeWhoseSeedsAreGoneWarnsAtDoublingIntervals() {
        core.started(0);
        List<MembershipEffect> said = pass(100);
        assertThat(said)
                .hasSize(2)
                .first()
                .satisfies(first -> assertThat(((MembershipEffect.Warn) first).message())
                        .contains("self", "30 s", "[s1:1, s2:1]", "banyan.seed-nodes"));
    }

    @Test
    void aNodeThatOnlyItsMachineReachesSaysSoAtOnceAndWhenItComplains() {
        NodeId local = new NodeId("local", 1, "127.0.0.1:4711");
        String reason =
                "but it advertises 127.0.0.1:4711, which is reachable only from this machine: set banyan.control.host";
        MembershipCore unreachable = TestMembership.core(local, List.of("127.0.0.1:1", "10.0.0.7:1"), List.of());
        assertThat(unreachable.started(0))
                .last()
                .satisfies(warning -> assertThat(((MembershipEffect.Warn) warning).message())
                        .contains("node local", "10.0.0.7:1", reason));
        assertThat(unreachable.describeWait(0)).contains(reason);

        MembershipCore amongNeighbours = TestMembership.core(local, List.of("localhost:1", "[::1]:1"), List.of());
        assertThat(amongNeighbours.started(0)).singleElement().isInstanceOf(MembershipEffect.Probe.class);
        assertThat(amongNeighbours.describeWait(0)).doesNotContain("127.0.0.1");
    }

    @Test
    void aNodeWithoutSeedsFoundsACluster() {
        MembershipCore founder = TestMembership.core(SELF, List.of(), List.of());
        assertThat(founder.started(0)).containsExactly(new MembershipEffect.FoundCluster());
        MembershipCore onlySeed = TestMembership.core(SELF, List.of(SELF.address()), List.of());
        assertThat(onlySeed.started(0)).containsExactly(new MembershipEffect.FoundCluster());
    }

    @Test
    void aLaterLifeAsksTheMembersThatTheFormerOneKnew() {
        MembershipCore later = TestMembership.core(SELF, List.of("s1:1"), List.of("m1:1", "s1:1"));
        assertThat(later.started(0)).containsExactly(new MembershipEffect.Probe(List.of("s1:1", "m1:1")));
        MembershipCore founder = TestMembership.core(SELF, List.of(), List.of("m1:1"));
        assertThat(founder.started(0)).containsExactly(new MembershipEffect.Probe(List.of("m1:1")));
    }

    private static String[] remembered(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "m" + (10_000 + i) + ":1")
                .toArray(String[]::new);
    }

    /** Ticks four times in that second and answers the connection attempts; returns their addresses. */
    private static List<String> search(MembershipCore core, int second, Predicate<String> open, Set<String> probed) {
        List<String> dialled = new ArrayList<>();
        for (int tick = 0; tick < 4; tick++) {
            long now = TimeUnit.MILLISECONDS.toNanos(1000L * second + 250L * tick);
            ArrayDeque<MembershipEffect> effects = new ArrayDeque<>(core.tick(now));
            while (!effects.isEmpty()) {
                MembershipEffect effect = effects.remove();
                if (effect instanceof MembershipEffect.CheckPorts check) {
                    dialled.addAll(check.addresses());
                    check.addresses()
                            .forEach(at -> effects.addAll(
                                    core.portChecked(now, at, open.test(at) ? PortState.OPEN : PortState.CLOSED)));
                } else if (effect instanceof MembershipEffect.Probe probe) {
                    probed.addAll(probe.addresses());
                    probe.addresses().stream()
                            .filter(open)
                            .forEach(at -> core.probeAnswered(now, at, new ClusterSize(0, at)));
                }
            }
        }
        return dialled;
    }

    @Test
    void triesThousandsOfRememberedAddressesAFewAtATimeAndProbesOnlyOpenOnes() {
        MembershipCore starting = starting("z:1", List.of("a:1"), remembered(2000));
        Set<String> probed = new TreeSet<>();
        for (int second = 0; second < 40; second++) {
            assertThat(search(starting, second, "m11900:1"::equals, probed)).hasSizeBetween(6, 8);
        }
        assertThat(probed).containsExactly("a:1", "m10000:1", "m10001:1", "m11900:1", "m11999:1");
    }

    @Test
    void connectsToFewOfThousandsOfNodesThatAllLookForTheirCluster() {
        MembershipCore starting = starting("z:1", List.of("a:1"), remembered(2000));
        Set<String> probed = new TreeSet<>();
        IntStream.range(0, 40).forEach(second -> search(starting, second, any -> true, probed));
        assertThat(probed).hasSizeBetween(16, 30);
    }

    @Test
    void pausesLongerAfterEachPassThroughTheRememberedAddresses() {
        MembershipCore starting = starting("z:1", List.of("a:1"), remembered(5));
        // Keeps it from founding a cluster.
        starting.setSeeds(SeedList.of(List.of("a:1"), true));
        // The attempt that the start has begun.
        starting.portChecked(0, "m10003:1", PortState.CLOSED);
        List<Integer> dials = IntStream.range(0, 40)
                .mapToObj(second ->
                        search(starting, second, any -> false, new TreeSet<>()).size())
                .toList();
        assertThat(dials.subList(0, 5).stream().mapToInt(n -> n).sum()).isGreaterThanOrEqualTo(6);
        assertThat(dials.subList(20, 40).stream().mapToInt(n -> n).sum()).isBetween(2, 8);
    }

    @Test
    void aDownedNodeDoesNotWaitForARootThatIsAnEdge() {
        NodeId edge = NodeId.edge("e", 1, "host5:2");
        core.setRoots(Map.of("g", edge));
        assertThat(downed(node("a", 1)))
                .containsExactly(new MembershipEffect.Probe(List.of("s1:1", "s2:1", "host1:1")));
        assertThat(pass(29)).containsExactly(new MembershipEffect.FoundCluster());
    }

    @Test
    void keepsTheMembersForTheNextLifeWheneverTheyChange() {
        core.started(0);
        changed(node("a", 1));
        assertThat(core.tick(1)).containsExactly(new MembershipEffect.SaveAddresses(List.of("host1:1")));
        assertThat(core.tick(2)).isEmpty();
        changed(node("a", 1), node("b", 2));
        assertThat(core.tick(3)).containsExactly(new MembershipEffect.SaveAddresses(List.of("host1:1", "host2:1")));
    }

    @Test
    void aDownedNodeRebuildsAndTriesEverybodyItKnew() {
        core.started(0);
        changed(node("a", 1), node("b", 2));
        assertThat(core.selfRemoved(nowNanos)).singleElement().isInstanceOf(MembershipEffect.Rebuild.class);
        assertThat(core.started(nowNanos))
                .containsExactly(new MembershipEffect.Probe(List.of("s1:1", "s2:1", "host1:1", "host2:1")));
    }

    @Test
    void fellowsThatAreDownedWithItArePlacesToComeBackTo() {
        core.started(0);
        changed(node("a", 1));
        core.clusterChanged(
                nowNanos,
                true,
                List.of(new ClusterPeer("a", "host1:1", "Down", false, false, true, true, "0.3.0", false)));
        core.selfRemoved(nowNanos);
        assertThat(core.started(nowNanos))
                .containsExactly(new MembershipEffect.Probe(List.of("s1:1", "s2:1", "host1:1")));
    }

    @Test
    void aMemberThatLeftIsNoPlaceToComeBackTo() {
        core.started(0);
        changed(node("a", 1), node("b", 2));
        core.clusterChanged(
                nowNanos,
                true,
                List.of(new ClusterPeer("a", "host1:1", "Leaving", false, true, true, true, "0.3.0", false)));
        core.selfRemoved(nowNanos);
        assertThat(core.started(nowNanos))
                .containsExactly(new MembershipEffect.Probe(List.of("s1:1", "s2:1", "host2:1")));
    }

    @Test
    void aFounderThatWasDownedDoesNotFoundAnotherClusterAtOnce() {
        MembershipCore founder = TestMembership.core(SELF, List.of(), List.of());
        founder.started(0);
        founder.clusterChanged(0, true, List.of(peer(node("a", 1))));
        founder.selfRemoved(0);
        assertThat(founder.started(0)).containsExactly(new MembershipEffect.Probe(List.of("host1:1")));
    }

    @Test
    void theRootOfAnIslandFoundsAClusterOnceAndTheOthersWait() {
        core.setRoots(Map.of("g", SELF));
        downed(node("a", 1));
        assertThat(pass(14)).isEmpty();
        assertThat(pass(10)).containsExactly(new MembershipEffect.FoundCluster());

        MembershipCore other = TestMembership.core(SELF, List.of(), List.of());
        other.setRoots(Map.of("g", node("a", 1)));
        other.started(0);
        other.clusterChanged(0, true, List.of(peer(node("a", 1))));
        other.selfRemoved(0);
        other.started(0);
        for (long second = 1; second < 29; second++) {
            assertThat(other.tick(TimeUnit.SECONDS.toNanos(second)))
                    .doesNotHaveAnyElementsOfTypes(MembershipEffect.FoundCluster.class);
        }
    }

    /** Two nodes that were downed at one time would else ask each other for ever. */
    @Test
    void aDownedNodeInNoGroupFoundsAClusterIfNobodyElseDoes() {
        downed(node("a", 1));
        assertThat(pass(14)).isEmpty();
        assertThat(pass(15)).containsExactly(new MembershipEffect.FoundCluster());
    }

    @Test
    void joinsAtTheFirstPlaceThatIsInAClusterAndAtAnotherIfThatDoesNotTakeItIn() {
        ClusterSize cluster = new ClusterSize(2, "s1:1");
        core.started(0);
        assertThat(core.probeAnswered(0, "s2:1", new ClusterSize(0, "s2:1"))).isEmpty();
        assertThat(core.probeAnswered(0, "s1:1", cluster)).containsExactly(new MembershipEffect.Join("s1:1"));
        assertThat(core.probeAnswered(1, "s2:1", cluster)).isEmpty();
        assertThat(core.probeAnswered(TimeUnit.SECONDS.toNanos(10), "s2:1", cluster))
                .containsExactly(new MembershipEffect.Join("s2:1"));
    }

    @Test
    void joinsAMemberThatHasThisNodeAmongItsSeeds() {
        core.started(0);
        assertThat(core.probedBy(0, "x:1", new ClusterSize(2, "x:1")))
                .containsExactly(new MembershipEffect.Join("x:1"));
    }

    @Test
    void namesOnceWhichNodeToUpgradeAndJoinsItWhenThatIsDone() {
        core.started(0);
        assertThat(core.incompatible("s1:1", "s1:1 is too old: upgrade it"))
                .singleElement()
                .satisfies(said -> assertThat(((MembershipEffect.Warn) said).message())
                        .isEqualTo("node self ignores an incompatible node: s1:1 is too old: upgrade it"));
        assertThat(core.incompatible("s1:1", "s1:1 is too old: upgrade it")).isEmpty();
        assertThat(core.describeWait(0)).contains("s1:1 is too old: upgrade it");
        assertThat(core.obstacle()).as("the other seed may take it in").isEmpty();
        core.incompatible("s2:1", "s2:1 is too old: upgrade it");
        assertThat(core.obstacle()).contains("s1:1 is too old: upgrade it; s2:1 is too old: upgrade it");

        assertThat(core.probeAnswered(0, "s1:1", new ClusterSize(1, "s1:1")))
                .containsExactly(new MembershipEffect.Join("s1:1"));
        assertThat(core.obstacle()).isEmpty();
    }

    /** The cluster as the others see it when that one does not answer. */
    private static ReachabilitySnapshot without(String lost, String... reached) {
        Map<String, ReachabilitySnapshot.DowningStatus> members = new TreeMap<>();
        members.put(SELF.address(), ReachabilitySnapshot.DowningStatus.ACTIVE);
        members.put(lost, ReachabilitySnapshot.DowningStatus.ACTIVE);
        Stream.of(reached).forEach(address -> members.put(address, ReachabilitySnapshot.DowningStatus.ACTIVE));
        Set<String> seenBy = new TreeSet<>(List.of(reached));
        return new ReachabilitySnapshot(
                SELF.address(),
                true,
                members,
                List.of(new ReachabilitySnapshot.Observation(SELF.address(), lost)),
                seenBy);
    }

    @Test
    void aMemberThatDoesNotAnswerForSoLongIsDowned() {
        core.started(0);
        changed(node("a", 1), node("b", 2));
        ReachabilitySnapshot picture = without("host1:1", "host2:1");
        assertThat(core.someUnreachable(0, picture)).isEmpty();
        assertThat(core.someUnreachable(TimeUnit.SECONDS.toNanos(60), picture))
                .containsExactly(new MembershipEffect.Down(List.of("host1:1")));
    }

    @Test
    void aCrashedMemberThatKeepsARestartedOneOutIsDownedAtOnce() {
        core.started(0);
        changed(node("a", 1), node("b", 2));
        ReachabilitySnapshot crashed = without("host1:1", "host2:1");
        Map<String, DowningStatus> members = new TreeMap<>(crashed.members());
        members.put("host2:1", DowningStatus.DOWN);
        assertThat(core.someUnreachable(0, crashed)).isEmpty();
        assertThat(core.portChecked(0, "host1:1", PortState.REFUSED)).isEmpty();

        assertThat(core.someUnreachable(
                        0, new ReachabilitySnapshot(crashed.self(), true, members, crashed.unreachable(), Set.of())))
                .containsExactly(new MembershipEffect.CheckPorts(List.of("host1:1")));

        assertThat(core.portChecked(0, "host1:1", PortState.CLOSED)).isEmpty();
        assertThat(core.portChecked(0, "host1:1", PortState.REFUSED))
                .containsExactly(new MembershipEffect.Down(List.of("host1:1")));
    }

    @Test
    void aNodeThatIsCutOffStepsOutAndFoundsAClusterSoonerThanOneThatWasDowned() {
        core.setRoots(Map.of("g", SELF));
        core.started(0);
        changed(node("a", 1), node("b", 2));
        ReachabilitySnapshot picture = without("host1:1", "host2:1");
        ReachabilitySnapshot alone = new ReachabilitySnapshot(
                picture.self(), true, picture.members(), picture.unreachable(), Set.of(SELF.address()));
        core.someUnreachable(0, alone);
        nowNanos = TimeUnit.SECONDS.toNanos(60);
        core.someUnreachable(nowNanos, alone);
        assertThat(pass(1)).containsExactly(new MembershipEffect.DownSelf());
        assertThat(core.selfRemoved(nowNanos))
                .singleElement()
                .satisfies(effect ->
                        assertThat(((MembershipEffect.Rebuild) effect).cause()).contains("majority", "60 s"));
        core.started(nowNanos);
        assertThat(pass(5)).containsExactly(new MembershipEffect.FoundCluster());
    }

    @Test
    void aStarvedNodeWaitsEightTimesAsLongBeforeItStepsOut() {
        core.started(0);
        changed(node("a", 1), node("b", 2));
        ReachabilitySnapshot picture = without("host1:1", "host2:1");
        ReachabilitySnapshot alone = new ReachabilitySnapshot(
                picture.self(), true, picture.members(), picture.unreachable(), Set.of(SELF.address()));
        core.someUnreachable(0, alone);

        for (int second = 1; second <= 480; second++) {
            assertThat(core.size().members()).as("at %d s", second).isPositive();
            nowNanos = TimeUnit.SECONDS.toNanos(second);
            core.advanceTime(nowNanos, true);
            core.someUnreachable(nowNanos, alone);
        }

        assertThat(pass(1)).containsExactly(new MembershipEffect.DownSelf());
    }

    @Test
    void theTimeoutRunsAtTheFullRateAgainWhenStarvationEnds() {
        core.started(0);
        changed(node("a", 1), node("b", 2));
        ReachabilitySnapshot picture = without("host1:1", "host2:1");
        core.someUnreachable(0, picture);
        core.advanceTime(TimeUnit.SECONDS.toNanos(80), true);

        assertThat(core.someUnreachable(TimeUnit.SECONDS.toNanos(129), picture)).isEmpty();
        assertThat(core.someUnreachable(TimeUnit.SECONDS.toNanos(130), picture))
                .containsExactly(new MembershipEffect.Down(List.of("host1:1")));
    }

    @Test
    void aStarvedFormerMemberWaitsEightTimesAsLongBeforeItFoundsACluster() {
        core.setRoots(Map.of("g", SELF));
        downed(node("a", 1));
        nowNanos = TimeUnit.SECONDS.toNanos(8 * 13);
        core.advanceTime(nowNanos, true);

        assertThat(pass(1)).doesNotContain(new MembershipEffect.FoundCluster());
        assertThat(pass(1)).contains(new MembershipEffect.FoundCluster());
    }

    /** A member whose cluster has given up a node at that address. */
    private static MembershipCore givingUp(String address, NodeId... others) {
        MembershipCore member = TestMembership.core(SELF, List.of(), List.of());
        List<ClusterPeer> left = Stream.of(others).map(MembershipCoreTest::peer).toList();
        member.started(0);
        member.clusterChanged(
                0, true, List.of(new ClusterPeer("lost", address, "Down", false, false, false, true, "0.3.0", false)));
        member.clusterChanged(0, true, left);
        return member;
    }

    /** When it goes over to an address where somebody listens and nobody answers, in seconds; 0 if not within ten minutes. */
    private static int goesOverAfter(MembershipCore member) {
        for (int second = 1; second < 600; second++) {
            long now = TimeUnit.SECONDS.toNanos(second);
            for (MembershipEffect effect : member.tick(now)) {
                if (effect instanceof MembershipEffect.DownSelf) {
                    return second;
                } else if (effect instanceof MembershipEffect.CheckPorts checkPorts) {
                    checkPorts.addresses().forEach(address -> member.portChecked(now, address, PortState.OPEN));
                }
            }
        }
        return 0;
    }

    /** Each drops all that the other says, so it takes another ActorSystem for them to hear of each other. */
    @Test
    void oneOfTwoThatTookEachOtherForDeadGoesOverToTheOther() {
        MembershipCore first = givingUp("a:1");
        assertThat(goesOverAfter(first)).isEqualTo(31);
        first.selfRemoved(0);
        assertThat(first.started(0)).containsExactly(new MembershipEffect.Probe(List.of("a:1")));
        assertThat(goesOverAfter(givingUp("x:1")))
                .as("the lower address waits for the other")
                .isEqualTo(71);
    }

    @Test
    void nobodyGoesOverToOneThatAnswersOrHasCome() {
        MembershipCore met = givingUp("a:1");
        met.probeAnswered(0, "a:1", new ClusterSize(1, "x:1"));
        assertThat(goesOverAfter(met)).isZero();
        MembershipCore joined = givingUp("a:1");
        joined.clusterChanged(0, true, List.of(peer(new NodeId("lost", 2, "a:1"))));
        assertThat(goesOverAfter(joined)).isZero();
    }

    @Test
    void onlyOneMemberOfAPartGoesOver() {
        assertThat(goesOverAfter(givingUp("a:1", new NodeId("z", 1, "z:1")))).isZero();
    }

    @Test
    void theDeadMembersOfAClusterDrawNobody() {
        core.started(0);
        core.clusterChanged(
                0,
                true,
                List.of(
                        new ClusterPeer("a", "a:1", "Up", true, false, false, true, "0.3.0", false),
                        peer(node("b", 2))));
        assertThat(core.size()).isEqualTo(new ClusterSize(2, "host2:1"));
    }

    @Test
    void aNodeThatIsAdmittedButNotUpYetDrawsNewcomers() {
        core.started(0);
        core.clusterChanged(0, false, List.of(peer(node("a", 1))));

        assertThat(core.size()).isEqualTo(new ClusterSize(2, "host1:1"));
    }

    @Test
    void aMemberThatIsAboutToMoveDrawsNobody() {
        core.started(0);
        changed(node("a", 1));
        assertThat(core.size().members()).isEqualTo(2);
        core.probeAnswered(nowNanos, "x:1", new ClusterSize(3, "x:1"));
        assertThat(core.size().members()).isZero();
    }

    @Test
    void tellsHowLongItWasAwayWhenItIsBack() {
        downed(node("a", 1));
        nowNanos += TimeUnit.SECONDS.toNanos(4);
        assertThat(changed(node("a", 1), node("b", 2)))
                .containsExactly(new MembershipEffect.Restored(3, TimeUnit.SECONDS.toNanos(4)));
        assertThat(changed(node("a", 1))).isEmpty();
    }

    @Test
    void aMemberHailsInTurnWhomItKnowsOutsideItsCluster() {
        MembershipCore many =
                TestMembership.core(SELF, List.of("s1:1", "s2:1", "s3:1", "host1:1"), List.of("f1:1", "f2:1"));
        many.started(0);
        many.clusterChanged(0, true, List.of(peer(node("a", 1))));
        assertThat(probed(many, 10)).containsExactly("s1:1", "s2:1", "s3:1", "f1:1");
        assertThat(probed(many, 15)).isEmpty();
        assertThat(probed(many, 20)).containsExactly("f2:1", "s1:1", "s2:1", "s3:1");
    }

    @Test
    void aMemberProbesAMissingSeedEveryTimeHoweverManyAddressesItRemembers() {
        MembershipCore member = starting("z:1", List.of("s1:1"), remembered(2000));
        member.clusterChanged(0, true, List.of());
        for (int second = 10; second <= 100; second += 10) {
            assertThat(probed(member, second)).contains("s1:1").hasSizeLessThanOrEqualTo(4);
        }
    }

    private static List<String> probed(MembershipCore core, long second) {
        return core.tick(TimeUnit.SECONDS.toNanos(second)).stream()
                .filter(MembershipEffect.Probe.class::isInstance)
                .flatMap(e -> ((MembershipEffect.Probe) e).addresses().stream())
                .toList();
    }

    @Test
    void membersOfTheSmallerPartMoveToTheLargerOne() {
        core.started(0);
        changed(node("a", 1));
        core.probeAnswered(nowNanos, "x:1", new ClusterSize(3, "x:1"));
        assertThat(pass(10)).containsExactly(new MembershipEffect.DownSelf());
        assertThat(core.selfRemoved(nowNanos))
                .singleElement()
                .satisfies(effect -> assertThat(((MembershipEffect.Rebuild) effect).cause())
                        .contains("3 members at x:1", "2 in this one"));
        core.started(nowNanos);
        ClusterSize leftBehind = new ClusterSize(1, "host1:1");
        assertThat(core.probeAnswered(nowNanos, "host1:1", leftBehind)).isEmpty();
        assertThat(pass(20)).isEmpty();
        assertThat(core.probeAnswered(nowNanos, "host1:1", leftBehind))
                .as("x has gone")
                .containsExactly(new MembershipEffect.Join("host1:1"));
    }

    @Test
    void goesAllTheSameIfItsClusterDoesNotLetItGo() {
        core.started(0);
        changed(node("a", 1));
        core.probeAnswered(nowNanos, "x:1", new ClusterSize(3, "x:1"));
        assertThat(pass(30)).hasSize(2).last().isInstanceOf(MembershipEffect.Rebuild.class);
    }

    @Test
    void membersOfTheLargerPartStayAndOfTwoOfOneSizeTheLowerAddressDecides() {
        core.started(0);
        changed(node("a", 1));
        core.probeAnswered(nowNanos, "x:1", new ClusterSize(1, "x:1"));
        core.probeAnswered(nowNanos, "x:1", new ClusterSize(2, "x:1"));
        core.probeAnswered(nowNanos, "host1:1", new ClusterSize(9, "host1:1"));
        assertThat(pass(100)).isEmpty();
        core.probeAnswered(nowNanos, "a:1", new ClusterSize(2, "a:1"));
        assertThat(pass(12)).first().isEqualTo(new MembershipEffect.DownSelf());
    }

    @Test
    void theYoungerOfTwoNodesOfOneNameGivesUp() {
        core.started(0);
        changed(node("self", 3));
        assertThat(pass(9)).isEmpty();
        assertThat(pass(3))
                .singleElement()
                .satisfies(effect -> assertThat(((MembershipEffect.StopNode) effect).reason())
                        .contains("self", "host3:1", "banyan.name"));
    }

    @Test
    void theDeadFormerLifeOfANodeIsNoConflict() {
        core.started(0);
        core.clusterChanged(
                0, true, List.of(new ClusterPeer("self", "host3:1", "Up", true, false, false, true, "0.3.0", false)));
        assertThat(pass(60)).isEmpty();
    }

    @Test
    void whatTheClusterDoesToALeavingNodeIsMeant() {
        core.started(0);
        changed(node("a", 1));
        core.markLeaving();
        assertThat(core.selfRemoved(nowNanos)).isEmpty();
        assertThat(pass(100)).isEmpty();
    }

    private static ClusterPeer outdated() {
        return new ClusterPeer("old", "host9:1", "Up", true, false, true, true, "0.2.0", true);
    }

    @Test
    void aStartingNodeStopsIfItsClusterHasAnOutdatedMember() {
        core.started(0);
        assertThat(core.clusterChanged(0, false, List.of(outdated())))
                .containsExactly(new MembershipEffect.StopNode(
                        "its cluster has a member that is too old, old at host9:1 (Banyan 0.2.0): upgrade it to 0.3.0"
                                + " first, or stop all nodes and upgrade them together"));
    }

    @Test
    void aMemberWarnsOnceOfAnOutdatedNodeThatAnotherHasAdmitted() {
        core.started(0);
        changed();
        assertThat(core.clusterChanged(0, true, List.of(outdated())))
                .singleElement()
                .isInstanceOfSatisfying(
                        MembershipEffect.Warn.class,
                        warning -> assertThat(warning.message()).contains("old at host9:1", "0.3.0 first"));
        assertThat(core.clusterChanged(0, true, List.of(outdated(), peer(node("a", 1)))))
                .isEmpty();
    }
}
