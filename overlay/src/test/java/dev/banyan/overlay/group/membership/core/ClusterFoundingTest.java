package dev.banyan.overlay.group.membership.core;

import static dev.banyan.overlay.group.membership.core.TestMembership.SETTINGS;
import static dev.banyan.overlay.group.membership.core.TestMembership.starting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which node founds the cluster, and when. */
class ClusterFoundingTest {
    private static final List<String> THREE = List.of("a:1", "b:1", "c:1");

    /** In seconds; 0 if not within an hour. */
    private static int foundsAfter(MembershipCore starting) {
        return foundsAfter(starting, second -> PortState.CLOSED);
    }

    /** @param ports the state of all other ports in each second */
    private static int foundsAfter(MembershipCore starting, IntFunction<PortState> ports) {
        for (int second = 1; second < 3600; second++) {
            if (foundsAt(starting, second, ports.apply(second))) {
                return second;
            }
        }
        return 0;
    }

    private static boolean foundsAt(MembershipCore starting, int second, PortState ports) {
        long now = TimeUnit.SECONDS.toNanos(second);
        List<MembershipEffect> effects = new ArrayList<>(starting.tick(now));
        for (MembershipEffect effect : List.copyOf(effects)) {
            if (effect instanceof MembershipEffect.CheckPorts check) {
                check.addresses().forEach(at -> effects.addAll(starting.portChecked(now, at, ports)));
            }
        }
        return effects.contains(new MembershipEffect.FoundCluster());
    }

    @Test
    void aRestartedSeedWaitsForRunningSeedsWhoseResponsesGoToItsFormerAddress() {
        for (String self : THREE) {
            String other = THREE.get((THREE.indexOf(self) + 1) % 3);
            for (MembershipCore seed : List.of(starting(self, THREE), starting(self, THREE, other))) {
                assertThat(IntStream.range(1, 120)).noneMatch(second -> foundsAt(seed, second, PortState.OPEN));
                long now = TimeUnit.SECONDS.toNanos(120);
                assertThat(seed.describeWait(now)).contains("founds no cluster yet", "reach " + self, "DNS");
                assertThat(seed.probeAnswered(now, other, new ClusterSize(2, other)))
                        .containsExactly(new MembershipEffect.Join(other));
            }
        }
    }

    @Test
    void aSeedFoundsTheClusterOnceASilentSeedHasStopped() {
        assertThat(foundsAfter(starting("b:1", THREE), at -> at < 60 ? PortState.OPEN : PortState.CLOSED))
                .isEqualTo(60);
    }

    @Test
    void aListenerThatNeverRespondsDelaysAColdStartForALimitedTime() {
        assertThat(foundsAfter(starting("a:1", THREE), second -> PortState.OPEN))
                .isEqualTo(3 + 150);
    }

    @Test
    void onlyANewSeedWithTheLowestAddressDoesNotWaitForNamesToResolve() {
        assertThat(List.of(starting("a:1", THREE), starting("a:1", THREE, "b:1"), starting("b:1", THREE)))
                .map(seed -> foundsAfter(seed, second -> PortState.UNCERTAIN))
                .containsExactly(3, 3 + 15, 3 + 15);
    }

    @Test
    void seedsOfAnotherAuthorityDelayAColdStartOnlyAsAMajority() {
        MembershipCore right = starting("a:1", THREE);
        right.probeAnswered(0, "b:1", new ClusterSize(0, "b:1"));
        right.diagnosed("c:1", Optional.of("another CA"));
        assertThat(foundsAfter(right, second -> PortState.OPEN)).isEqualTo(3);

        MembershipCore wrong = starting("c:1", THREE);
        wrong.diagnosed("a:1", Optional.of("another CA"));
        wrong.diagnosed("b:1", Optional.of("another CA"));
        assertThat(foundsAfter(wrong, second -> PortState.OPEN)).isGreaterThan(150);
    }

    @Test
    void anySeedFoundsTheClusterIfTheOthersAreDown() {
        assertThat(THREE).map(self -> foundsAfter(starting(self, THREE))).containsExactly(3, 3, 3);
    }

    @Test
    void aNodeThatIsNobodysSeedWaitsEvenIfItHasTheLowestAddress() {
        MembershipCore newcomer = starting("0:1", THREE);
        THREE.forEach(seed -> newcomer.probeAnswered(0, seed, new ClusterSize(0, seed)));

        assertThat(foundsAfter(newcomer)).isZero();
    }

    @Test
    void aProbeMakesANodeASeed() {
        MembershipCore unlisted = starting("x:1", THREE);
        assertThat(IntStream.range(1, 100)).noneMatch(at -> foundsAt(unlisted, at, PortState.CLOSED));

        unlisted.probedBy(TimeUnit.SECONDS.toNanos(100), "y:1", new ClusterSize(0, "y:1"));

        assertThat(IntStream.range(101, 200).filter(at -> foundsAt(unlisted, at, PortState.CLOSED)))
                .containsExactly(103);
    }

    @Test
    void aFormerMemberFoundsTheClusterWithoutAnySeed() {
        assertThat(foundsAfter(starting("d:1", List.of("a:1"), "c:1", "a:1"))).isEqualTo(15);
        assertThat(foundsAfter(starting("d:1", List.of(), "c:1")))
                .as("it founded the cluster")
                .isEqualTo(3);
    }

    @Test
    void noClusterIsFoundedUntilTheApplicationHasSuppliedItsSeeds() {
        MembershipCore core = TestMembership.core(new NodeId("n", 1, "a:1"), List.of(), List.of());
        core.setSeeds(SeedList.of(List.of(), true));
        assertThat(core.started(0)).doesNotContain(new MembershipEffect.FoundCluster());
        assertThat(foundsAfter(core)).isZero();
        assertThat(core.describeWait(0)).contains("discovery has not returned a list");

        core.setSeeds(SeedList.of(List.of(), false));

        assertThat(foundsAt(core, 3600, PortState.CLOSED)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"b:1", "10.0.0.2:1"})
    void theOpenPortBehindASeedsOtherFormDoesNotDelayTheFounding(String advertised) {
        MembershipCore first = starting("0:1", List.of("0:1", "b:1"));
        first.setSeeds(new SeedList(
                List.of(new SeedList.Seed("0:1", List.of()), new SeedList.Seed("b:1", List.of("10.0.0.2:1"))), false));
        assertThat(first.tick(1)).containsExactly(new MembershipEffect.Probe(List.of("b:1", "10.0.0.2:1")));

        first.probeAnswered(1, advertised, new ClusterSize(0, advertised));

        assertThat(foundsAfter(first, second -> PortState.OPEN)).isEqualTo(1);
    }

    @Test
    void theAddressOfANameThatAFormerMemberAdvertisedIsNotProbed() {
        MembershipCore restarted = starting("x:1", List.of("b:1"), "b:1");
        restarted.setSeeds(new SeedList(List.of(new SeedList.Seed("b:1", List.of("10.0.0.2:1"))), false));

        assertThat(restarted.tick(1)).containsExactly(new MembershipEffect.Probe(List.of("b:1")));
    }

    @Test
    void nobodyFoundsAClusterWhileSomebodyAnswersThatItIsInOne() {
        MembershipCore second = starting("b:1", List.of("a:1", "b:1"));
        assertThat(second.size().members()).as("draws nobody").isZero();
        assertThat(second.tick(1)).containsExactly(new MembershipEffect.Probe(List.of("a:1")));
        second.probeAnswered(TimeUnit.SECONDS.toNanos(2), "a:1", new ClusterSize(1, "a:1"));
        assertThat(foundsAfter(second))
                .as("a has gone meanwhile")
                .isEqualTo(2 + 2 * (int) SETTINGS.probeInterval().toSeconds() + 1);
    }

    @Test
    void theLowestSeedDoesNotWaitForOthersThatHaveNoClusterForIt() {
        MembershipCore first = starting("a:1", List.of("a:1", "b:1", "c:1"));
        first.probeAnswered(0, "b:1", new ClusterSize(0, "b:1"));
        first.incompatible("c:1", "c is too old: upgrade it");
        assertThat(foundsAfter(first)).isEqualTo(1);
    }

    @Test
    void aSeedLeavesTheFoundingToALowerAddressUntilThatHasStopped() {
        MembershipCore second = starting("b:1", THREE);
        second.probedBy(TimeUnit.SECONDS.toNanos(2), "a:1", new ClusterSize(0, "a:1"));

        assertThat(IntStream.range(3, 60).filter(at -> foundsAt(second, at, PortState.CLOSED)))
                .containsExactly(2 + 5);
    }

    @Test
    void aLowerAddressThatFallsSilentButStillListensMayHaveFoundedACluster() {
        MembershipCore second = starting("b:1", List.of("a:1", "b:1"));
        second.probeAnswered(0, "a:1", new ClusterSize(0, "a:1"));

        assertThat(IntStream.range(1, 120)).noneMatch(at -> foundsAt(second, at, PortState.OPEN));
    }

    @Test
    void aLowerAddressThatKeepsSearchingDelaysFoundingForALimitedTime() {
        MembershipCore second = starting("b:1", THREE);

        int founded = foundsAfter(second, at -> {
            second.probeAnswered(TimeUnit.SECONDS.toNanos(at), "a:1", new ClusterSize(0, "a:1"));
            return PortState.CLOSED;
        });

        assertThat(founded).as("the wait, found-after and the stagger").isEqualTo(2 + 15 + 11);
    }

    @Test
    void aQueuedProbeDoesNotShowThatItsSenderIsStillWithoutACluster() {
        MembershipCore first = starting("a:1", List.of("a:1", "b:1"));
        first.probedBy(0, "b:1", new ClusterSize(0, "b:1"));

        assertThat(IntStream.range(1, 60)).noneMatch(at -> foundsAt(first, at, PortState.OPEN));
    }

    @Test
    void anotherNodeThatLooksForAClusterIsNoAnswer() {
        MembershipCore second = starting("b:1", List.of("a:1", "b:1"));
        second.probeAnswered(TimeUnit.SECONDS.toNanos(2), "c:1", new ClusterSize(0, "c:1"));
        assertThat(foundsAfter(second)).isEqualTo(3);
    }
}
