package dev.banyan.overlay.files.release.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.ReleaseStamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RollbackPlanTest {
    private static final VersionId OLD = id('1', 'a');
    private static final VersionId GOOD = id('2', 'b');
    private static final VersionId BAD = id('3', 'c');
    private static final MemberState FAILED = new MemberState.Failed("no such version");
    private static final List<String> WEB = List.of("a", "b", "c");

    private final SortedMap<String, VersionHistory> members = new TreeMap<>();
    private final List<String> unstamped = new ArrayList<>();
    private int time;

    private static VersionId id(char manifest, char content) {
        return new VersionId(
                String.valueOf(manifest).repeat(64), String.valueOf(content).repeat(64));
    }

    private void release(VersionId id, List<String> to) {
        ReleaseStamp stamp = new ReleaseStamp(++time, "build/1/" + time);
        for (String member : to) {
            boolean isUnstamped = unstamped.contains(member);
            VersionHistory history = members.getOrDefault(member, VersionHistory.EMPTY);
            VersionHistory next = history.withRelease(new VersionCopy(
                    time,
                    isUnstamped ? new VersionId(id.manifest(), "") : id,
                    Optional.empty(),
                    isUnstamped ? new ReleaseStamp(0, stamp.transfer()) : stamp,
                    to.equals(WEB),
                    5,
                    time));
            members.put(member, next);
        }
    }

    private RollbackPlan plan(String... selection) throws RollbackRefusedException {
        return RollbackPlan.of("app", new VersionSurvey(members), List.of(selection), Optional.empty());
    }

    private RollbackPlan planTo(String digits) throws RollbackRefusedException {
        return RollbackPlan.of("app", new VersionSurvey(members), List.of(), Optional.of(digits));
    }

    private void releaseACanary() {
        release(OLD, WEB);
        release(GOOD, WEB);
        release(BAD, List.of("a"));
    }

    @Test
    void aCanaryIsUndoneWhetherOrNotItIsSelected() throws Exception {
        releaseACanary();

        assertThat(plan("a").version()).isEqualTo(GOOD);
        assertThat(plan().version()).isEqualTo(GOOD);
        assertThat(plan().unchanged()).containsExactly("b", "c");
        assertThat(plan("b").version()).isEqualTo(OLD);
    }

    @Test
    void aCanaryThatWasStoredWithoutAStampIsUndoneToo() throws Exception {
        unstamped.add("a");
        releaseACanary();

        assertThat(plan().version()).isEqualTo(GOOD);
    }

    @Test
    void aPartialRollbackIsCompletedInsteadOfGoingTwoVersionsBack() throws Exception {
        release(OLD, WEB);
        release(GOOD, WEB);
        release(BAD, WEB);
        for (String member : List.of("a", "b")) {
            VersionHistory history = members.get(member);
            VersionCopy good = history.find(GOOD).orElseThrow();
            members.put(member, history.withRollback(good, new ReleaseStamp(99, "build/1/99"), 99));
        }

        assertThat(plan().version()).isEqualTo(GOOD);
    }

    @Test
    void aFinishedRollbackIsRecognisedAlsoIfOnlyACanaryHadTheRelease() {
        releaseACanary();
        assertThat(RollbackPlan.isAlreadyRolledBack(new VersionSurvey(members), List.of()))
                .isFalse();

        VersionHistory canary = members.get("a");
        members.put("a", canary.withRollback(canary.find(GOOD).orElseThrow(), new ReleaseStamp(99, "build/1/99"), 99));

        assertThat(RollbackPlan.isAlreadyRolledBack(new VersionSurvey(members), List.of()))
                .isTrue();
        assertThat(RollbackPlan.isAlreadyRolledBack(new VersionSurvey(members), List.of("b")))
                .isFalse();
    }

    @Test
    void onlyMembersThatHaveTheDirectoryCanFail() throws Exception {
        releaseACanary();
        members.put("build", VersionHistory.EMPTY);

        assertThat(plan().countedState("build", FAILED)).isEmpty();
        assertThat(plan().countedState("a", FAILED)).contains(FAILED);
        assertThatThrownBy(() -> plan("build")).hasMessageContaining("none of the selected members has");
    }

    @Test
    void theVersionIsOfferedToNewMembersOnlyIfTheDirectoryWasMeantForAll() throws Exception {
        release(OLD, List.of("a"));
        release(GOOD, List.of("a"));
        assertThat(plan().offer().isOfferedTo("database", false)).isFalse();

        release(BAD, WEB);
        assertThat(plan().offer().isOfferedTo("new", false)).isTrue();
        assertThat(plan().offer().isOfferedTo("build", false)).isFalse();
    }

    @Test
    void aMemberWithoutTheDirectoryGetsANamedVersionIfItIsSelectedAlone() throws Exception {
        release(GOOD, List.of("a"));
        members.put("build", VersionHistory.EMPTY);

        RollbackPlan plan = RollbackPlan.of("app", new VersionSurvey(members), List.of("build"), Optional.of("bb"));

        assertThat(plan.offer().isOfferedTo("build", false)).isTrue();
        assertThat(plan.countedState("build", FAILED)).contains(FAILED);
    }

    @Test
    void aVersionIsFoundByEitherIdUnlessTheDigitsAreAmbiguous() throws Exception {
        release(OLD, WEB);
        release(GOOD, WEB);
        release(id('2', 'd'), WEB);

        assertThat(planTo("AAA").version()).isEqualTo(OLD);
        assertThat(planTo("111").version()).isEqualTo(OLD);
        assertThatThrownBy(() -> planTo("222")).hasMessageContaining("2 versions of app begin with '222'");
    }

    @Test
    void theFirstVersionHasNoPredecessorEvenIfItWasSentTwice() {
        release(GOOD, WEB);
        release(GOOD, WEB);

        assertThatThrownBy(this::plan).hasMessageContaining("no member has the version of app that preceded bbbb");
    }
}
