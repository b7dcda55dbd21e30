package dev.banyan.overlay.group.membership.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.DowningStatus;
import dev.banyan.overlay.group.membership.core.ReachabilitySnapshot.Observation;
import dev.banyan.tree.Cases;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which members a cluster gives up; members are letters, and time is told in seconds. */
class DowningTest {
    private static final int DOWN_AFTER = 60;

    private final Downing downing = new Downing(Duration.ofSeconds(DOWN_AFTER));
    private final Map<String, DowningStatus> members = new TreeMap<>();
    private final Set<Observation> broken = new LinkedHashSet<>();
    private final Set<String> silent = new TreeSet<>();
    private String self = "a";
    private boolean leads = true;
    private int second;

    private void members(String active) {
        active.chars().forEach(letter -> members.put(Character.toString(letter), DowningStatus.ACTIVE));
    }

    /** Dead, or behind a network that is: this node's side sees that nobody reaches it, and it has no news any more. */
    private void lose(String lost) {
        lost.chars().forEach(letter -> {
            broken.add(new Observation(self, Character.toString(letter)));
            silent.add(Character.toString(letter));
        });
    }

    private void find(String found) {
        broken.removeIf(o -> found.contains(o.subject()));
        found.chars().forEach(letter -> silent.remove(Character.toString(letter)));
    }

    private Downing.Verdict look() {
        Set<String> seen = new TreeSet<>(members.keySet());
        seen.removeAll(silent);
        return downing.decide(
                TimeUnit.SECONDS.toNanos(second),
                new ReachabilitySnapshot(self, leads, members, new ArrayList<>(broken), seen));
    }

    /** What is decided in the next seconds, up to the first decision; empty if there is none. */
    private String pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            second++;
            Downing.Verdict verdict = look();
            if (verdict.downSelf()) {
                return "steps out";
            }
            if (!verdict.down().isEmpty()) {
                return "downs " + String.join("", verdict.down());
            }
        }
        return "";
    }

    @Test
    void aMemberIsDownedWhenItHasBeenUnreachableForThatTime() {
        members("abc");
        lose("c");
        assertThat(pass(DOWN_AFTER)).isEmpty();
        assertThat(pass(1)).isEqualTo("downs c");
    }

    @Test
    void onlyOneMemberOfAPartActsForIt() {
        members("abc");
        lose("c");
        leads = false;
        assertThat(pass(10 * DOWN_AFTER)).isEmpty();
    }

    @Test
    void aMemberThatComesAndGoesKeepsNoDeadOneListedAndIsNotDowned() {
        members("abcd");
        lose("c");
        for (int i = 0; i < 2; i++) {
            lose("d");
            assertThat(pass(15)).isEmpty();
            find("d");
            assertThat(pass(15)).isEmpty();
        }
        assertThat(pass(1)).isEqualTo("downs c");
        members.remove("c");
        broken.clear();
        for (int i = 0; i < 50; i++) {
            lose("d");
            assertThat(pass(20)).isEmpty();
            find("d");
            assertThat(pass(20)).isEmpty();
        }
    }

    @Test
    void aMemberThatComesAndGoesDoesNotMakeASmallClusterLookLost() {
        members("abc");
        lose("b");
        pass(DOWN_AFTER - 10);
        lose("c");
        assertThat(pass(15))
                .as("either c is gone as well, or it is on a flaky line")
                .isEmpty();
        find("c");
        assertThat(pass(1)).isEqualTo("downs b");
    }

    @Test
    void aMemberThatIsAlwaysInDoubtIsWaitedForOnlySoLong() {
        members("abc");
        lose("b");
        String decision = "";
        while (decision.isEmpty() && second < 10 * DOWN_AFTER) {
            lose("c");
            decision = pass(40);
            if (decision.isEmpty()) {
                find("c");
                look();
            }
        }
        assertThat(decision).isEqualTo("downs b");
        assertThat(second).isLessThanOrEqualTo(2 * DOWN_AFTER + 1);
    }

    @Test
    void theLastOfTwoStaysWhicheverItIs() {
        members("ab");
        lose("b");
        assertThat(pass(DOWN_AFTER + 1)).isEqualTo("downs b");
        Downing other = new Downing(Duration.ofSeconds(DOWN_AFTER));
        ReachabilitySnapshot seenByB =
                new ReachabilitySnapshot("b", true, members, List.of(new Observation("b", "a")), Set.of("b"));
        other.decide(0, seenByB);
        assertThat(other.decide(TimeUnit.SECONDS.toNanos(DOWN_AFTER), seenByB).down())
                .containsExactly("a");
    }

    /** They are weakly up as long as the dead one is listed. */
    @Test
    void thoseWhoCameMeanwhileCount() {
        self = "b";
        members("ab");
        lose("a");
        pass(20);
        members("cdef");
        assertThat(pass(DOWN_AFTER)).isEqualTo("downs a");
    }

    @Test
    void whoWasNeverQuiteLetInDoesNotCount() {
        members("abc");
        members.put("x", DowningStatus.JOINING);
        members.put("y", DowningStatus.JOINING);
        lose("cxy");
        assertThat(pass(DOWN_AFTER + 1)).isEqualTo("downs cxy");
    }

    @Test
    void whoHadTakenItsLeaveDoesNotCount() {
        members("ab");
        members.put("x", DowningStatus.LEAVING);
        members.put("y", DowningStatus.LEAVING);
        lose("xy");
        assertThat(pass(DOWN_AFTER + 1)).isEqualTo("downs xy");
    }

    @Test
    void membersOfTheSmallerPartStepOutEachByItself() {
        members("abcde");
        lose("cde");
        leads = false;
        assertThat(pass(DOWN_AFTER)).isEmpty();
        assertThat(pass(1)).isEqualTo("steps out");
    }

    @Test
    void ofTwoEqualPartsTheOneWithTheLowestAddressStays() {
        members("abcd");
        lose("cd");
        assertThat(pass(DOWN_AFTER + 1)).isEqualTo("downs cd");

        Downing other = new Downing(Duration.ofSeconds(DOWN_AFTER));
        ReachabilitySnapshot seenByC = new ReachabilitySnapshot(
                "c", true, members, List.of(new Observation("c", "a"), new Observation("d", "b")), Set.of("c", "d"));
        other.decide(0, seenByC);
        assertThat(other.decide(TimeUnit.SECONDS.toNanos(DOWN_AFTER), seenByC).downSelf())
                .isTrue();
    }

    /** It watches a few members at a time, so it has not noticed yet that the others are out of reach too. */
    @Test
    void aNodeThatHearsNobodyBlamesItself() {
        members("abcdefghij");
        lose("bcd");
        silent.addAll(members.keySet());
        silent.remove("a");
        assertThat(pass(DOWN_AFTER + 1)).isEqualTo("steps out");
    }

    @Test
    void twoThatDoNotReachOnlyEachOtherStayWhileNobodyIsHeldUp() {
        members("abc");
        broken.add(new Observation("b", "c"));
        broken.add(new Observation("c", "b"));
        assertThat(pass(100 * DOWN_AFTER)).isEmpty();
    }

    @Test
    void oneOfTheTwoGoesWhenSomebodyElseIsToLeaveTheCluster() {
        members("abcd");
        broken.add(new Observation("b", "c"));
        broken.add(new Observation("c", "b"));
        pass(2 * DOWN_AFTER);
        members.put("d", DowningStatus.LEAVING);
        assertThat(pass((int) Downing.REMOVAL_TIMEOUT.toSeconds())).isEmpty();
        assertThat(pass(1)).isEqualTo("downs c");
        members.put("c", DowningStatus.DOWN);
        assertThat(pass(DOWN_AFTER)).as("that was enough").isEmpty();
    }

    @Test
    void allWhoSeeABrokenPathPickTheSameEndOfIt() {
        members("abcd");
        members.put("d", DowningStatus.DOWN);
        broken.add(new Observation("a", "b"));
        broken.add(new Observation("b", "a"));
        for (String observer : List.of("a", "b", "c")) {
            Downing each = new Downing(Duration.ofSeconds(DOWN_AFTER));
            ReachabilitySnapshot picture =
                    new ReachabilitySnapshot(observer, true, members, List.copyOf(broken), Set.of("a", "b", "c"));
            each.decide(0, picture);
            assertThat(each.decide(TimeUnit.SECONDS.toNanos(DOWN_AFTER), picture)
                            .down())
                    .as("what %s decides", observer)
                    .containsExactly("b");
        }
    }

    @Test
    void theMemberWithMostBrokenPathsGoes() {
        members("abcde");
        members.put("e", DowningStatus.DOWN);
        broken.add(new Observation("b", "c"));
        broken.add(new Observation("b", "d"));
        assertThat(pass(DOWN_AFTER + 1)).isEqualTo("downs b");
    }

    @Test
    void whatADownedMemberSaysOfOthersDoesNotCount() {
        members("abc");
        members.put("c", DowningStatus.DOWN);
        broken.add(new Observation("c", "a"));
        broken.add(new Observation("c", "b"));
        assertThat(pass(10 * DOWN_AFTER)).isEmpty();
    }

    @Test
    void timeBeginsAnewForWhoWasReachedMeanwhile() {
        members("abc");
        lose("c");
        pass(DOWN_AFTER - 1);
        downing.allReachable();
        assertThat(pass(DOWN_AFTER)).isEmpty();
        assertThat(pass(1)).isEqualTo("downs c");
    }

    @Test
    @Tag("long")
    void ofTwoPartsExactlyOneStaysAndStaysWhole() {
        for (int seed : Cases.seeds(500)) {
            SplittableRandom random = new SplittableRandom(seed);
            Set<String> one = new TreeSet<>(Set.of("b"));
            Set<String> other = new TreeSet<>(Set.of("c"));
            "adefghijkl"
                    .substring(0, 1 + random.nextInt(10))
                    .chars()
                    .forEach(letter -> (random.nextBoolean() ? one : other).add(Character.toString(letter)));
            boolean firstStays = one.size() == other.size()
                    ? one.iterator().next().compareTo(other.iterator().next()) < 0
                    : one.size() > other.size();
            assertThat(whoStays(one, other, random))
                    .as("seed=%d: %s, cut off from %s", seed, one, other)
                    .isEqualTo(firstStays ? one : Set.of());
            assertThat(whoStays(other, one, random))
                    .as("seed=%d: %s, cut off from %s", seed, other, one)
                    .isEqualTo(firstStays ? Set.of() : other);
        }
    }

    /**
     * Lets each member of a part decide for itself. The part notices its losses one after the other, and one of its own members comes and goes.
     */
    private static Set<String> whoStays(Set<String> part, Set<String> lost, SplittableRandom random) {
        Map<String, Integer> noticedAt = new TreeMap<>();
        lost.forEach(member -> noticedAt.put(member, random.nextInt(DOWN_AFTER / 3)));
        String flaky = List.copyOf(part).get(random.nextInt(part.size()));
        Map<String, Downing> left = new TreeMap<>();
        part.forEach(member -> left.put(member, new Downing(Duration.ofSeconds(DOWN_AFTER))));
        Map<String, DowningStatus> cluster = new TreeMap<>();
        Stream.of(part, lost).flatMap(Set::stream).forEach(member -> cluster.put(member, DowningStatus.ACTIVE));
        for (int now = 0; now < 5 * DOWN_AFTER && !left.isEmpty(); now++) {
            int second = now;
            Map<String, DowningStatus> seen = new TreeMap<>(cluster);
            Set<String> alive = new TreeSet<>(left.keySet());
            String leader = alive.iterator().next();
            List<Observation> broken = new ArrayList<>();
            noticedAt.forEach((member, at) -> {
                if (at <= second && seen.containsKey(member)) {
                    broken.add(new Observation(leader, member));
                }
            });
            if (second / 20 % 2 == 1 && alive.contains(flaky) && !flaky.equals(leader)) {
                broken.add(new Observation(leader, flaky));
            }
            for (String member : alive) {
                Downing.Verdict verdict = left.get(member)
                        .decide(
                                TimeUnit.SECONDS.toNanos(second),
                                new ReachabilitySnapshot(member, member.equals(leader), seen, broken, alive));
                cluster.keySet().removeAll(verdict.down());
                left.keySet().removeAll(verdict.down());
                if (verdict.downSelf()) {
                    cluster.remove(member);
                    left.remove(member);
                }
            }
        }
        return left.keySet();
    }
}
