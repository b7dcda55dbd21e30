package dev.banyan.overlay.engine.state.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members in a line, each with a link to the next; the first is the root. */
class StateCoreTest {
    private static final long SECOND = 1_000_000_000L;
    private static final StateSettings LITTLE_ROOM = new StateSettings(Duration.ofMinutes(1), 1000, 4000, 64 * 1024);
    private StateSettings settings = new StateSettings(Duration.ofMinutes(1), 16_384, 64_000_000, 64 * 1024);

    private record Sent(Member to, int link, StateMessage message) {}

    private static NodeId id(String name, long incarnation) {
        return new NodeId(name, incarnation, name + ":1");
    }

    /** One member, with what it knows. */
    private final class Member implements StateActions {
        final NodeId id;
        final StateCore core;
        final Map<String, String> known = new TreeMap<>();
        final Map<Integer, Member> peers = new TreeMap<>();
        final Map<String, Long> numbers = new TreeMap<>();
        final List<String> refused = new ArrayList<>();
        final List<String> heard = new ArrayList<>();
        boolean mute;
        int timesAsked;

        Member(String name, long incarnation) {
            id = id(name, incarnation);
            core = new StateCore(id, settings, this, new NoMemberTable());
        }

        void put(String value) {
            assertThat(core.put(now, "t", 0, Optional.of(new Value(value.getBytes(StandardCharsets.UTF_8)))))
                    .isEmpty();
            deliver();
        }

        @Override
        public void send(int link, StateMessage message) {
            sent.add(new Sent(peers.get(link), link, message));
            messages++;
        }

        @Override
        public void valueChanged(Entry entry, boolean alive) {
            entry.value()
                    .ifPresentOrElse(
                            value -> known.put(
                                    entry.owner(),
                                    new String(value.bytes(), StandardCharsets.UTF_8) + (alive ? "" : " (gone)")),
                            () -> known.remove(entry.owner()));
            numbers.put(entry.owner() + "/" + entry.table(), entry.number());
        }

        @Override
        public void valueForgotten(Entry entry) {
            known.remove(entry.owner());
        }

        @Override
        public void valueRefused(Entry entry) {
            refused.add(entry.owner());
        }

        @Override
        public void queryReceived(StateMessage.Asked query) {
            timesAsked++;
            if (!mute) {
                answers.add(() -> core.queries()
                        .submitOwnResponse(now, query.id(), Optional.of(query.question()), Optional.empty()));
            }
        }

        @Override
        public void responsesReceived(long id, List<StateMessage.Answer> came, boolean last) {
            came.forEach(answer -> heard.add(answer.member()));
            if (last) {
                heard.add("end");
            }
        }
    }

    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private final List<Member> members = new ArrayList<>();
    private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
    private long now = SECOND;
    private int links;
    private int messages;

    private Member member(String name, long incarnation) {
        Member member = new Member(name, incarnation);
        members.add(member);
        return member;
    }

    private int connect(Member parent, Member child) {
        int link = ++links;
        parent.peers.put(link, child);
        child.peers.put(link, parent);
        parent.core.linkOpened(now, link, false);
        child.core.linkOpened(now, link, true);
        deliver();
        return link;
    }

    private void cut(Member one, Member other, int link) {
        one.core.linkClosed(now, link);
        other.core.linkClosed(now, link);
    }

    /** A member ends; its only neighbour hears so by the link. */
    private void end(Member member, Member neighbour, int link) {
        cut(neighbour, member, link);
        members.remove(member);
    }

    private void deliver() {
        while (!sent.isEmpty() || !answers.isEmpty()) {
            if (!answers.isEmpty()) {
                answers.remove().run();
            } else {
                Sent next = sent.remove();
                next.to().core.received(now, next.link(), next.message());
            }
        }
    }

    private void pass(long nanos) {
        long end = now + nanos;
        while (now < end) {
            now += SECOND / 100;
            members.stream().filter(m -> m.core.nextWakeNanos() <= now).forEach(m -> m.core.tick(now));
            deliver();
        }
    }

    @Test
    void aMemberWhoseClockWasSetBackGetsItsNewValuesThrough() {
        Member root = member("root", 5);
        root.core.rootChanged(now, true, List.of(root.id, id("a", 900)));
        Member former = member("a", 900);
        int link = connect(root, former);
        former.put("old");
        assertThat(root.known).containsEntry("a", "old");
        end(former, root, link);

        Member later = member("a", 7);
        later.put("new");
        connect(root, later);
        pass(SECOND);
        assertThat(root.known).containsEntry("a", "new");
        assertThat(later.known).containsEntry("a", "new");
    }

    @Test
    void whatAFormerLifeWroteGoesWhenTheNewOneDoesNotWriteIt() {
        Member root = member("root", 5);
        root.core.rootChanged(now, true, List.of(root.id, id("a", 1)));
        Member former = member("a", 1);
        int link = connect(root, former);
        former.put("old");
        end(former, root, link);
        connect(root, member("a", 2));
        pass(SECOND);
        assertThat(root.known).doesNotContainKey("a");
    }

    @Test
    void valuesOfAMemberThatHasLeftStayForTheGraceTimeAndNobodyBringsThemBack() {
        Member root = member("root", 1);
        Member middle = member("middle", 1);
        Member cutOff = member("cutOff", 1);
        Member leaving = member("leaving", 1);
        root.core.rootChanged(now, true, List.of(root.id, middle.id, cutOff.id, leaving.id));
        connect(root, middle);
        int toCutOff = connect(middle, cutOff);
        int toLeaving = connect(middle, leaving);
        leaving.put("mine");
        assertThat(cutOff.known).containsEntry("leaving", "mine");

        cut(middle, cutOff, toCutOff);
        end(leaving, middle, toLeaving);
        root.core.detached(now, leaving.id);
        pass(10 * SECOND);
        assertThat(root.known).containsEntry("leaving", "mine (gone)");
        assertThat(middle.known).containsEntry("leaving", "mine (gone)");
        pass(60 * SECOND);
        assertThat(root.known).doesNotContainKey("leaving");

        connect(middle, cutOff);
        pass(SECOND);
        assertThat(List.of(root.known, middle.known, cutOff.known))
                .allSatisfy(known -> assertThat(known).doesNotContainKey("leaving"));
    }

    /** Leaves {@code ahead} with an expired value of a departed owner, and {@code behind} with an older one whose grace time is still running. */
    private void expireOnOneSideOnly(Member behind, Member ahead, Optional<Value> last) {
        Member owner = member("owner", 1);
        int toBehind = connect(ahead, behind);
        int toOwner = connect(ahead, owner);
        owner.put("older");
        pass(SECOND);
        cut(ahead, behind, toBehind);
        owner.core.put(now, "t", 0, last);
        pass(SECOND);
        end(owner, ahead, toOwner);
        ahead.core.rootChanged(now, true, List.of(ahead.id));
        pass(30 * SECOND);
        // Two announcements give this side the higher stamp.
        behind.core.rootChanged(now, true, List.of(behind.id));
        pass(5 * SECOND);
        behind.core.attached(now, List.of(owner.id));
        behind.core.detached(now, owner.id);
        pass(35 * SECOND);
        assertThat(ahead.known).isEmpty();
        assertThat(behind.known).containsEntry("owner", "older (gone)");
        ahead.core.rootChanged(now, false, List.of());
    }

    @Test
    void anExpiredValueIsNotFollowedByAnOlderOneFromAcrossAPartition() {
        Member behind = member("behind", 1);
        Member ahead = member("ahead", 1);
        expireOnOneSideOnly(behind, ahead, Optional.of(new Value("newer".getBytes(StandardCharsets.UTF_8))));

        connect(behind, ahead);
        pass(SECOND);
        assertThat(ahead.known).containsEntry("owner", "newer (gone)");
        assertThat(behind.known).containsEntry("owner", "newer (gone)");

        pass(60 * SECOND);
        assertThat(ahead.known).isEmpty();
        assertThat(behind.known).isEmpty();
    }

    @Test
    void anExpiredRemovalIsNotUndoneFromAcrossAPartition() {
        Member behind = member("behind", 1);
        Member ahead = member("ahead", 1);
        expireOnOneSideOnly(behind, ahead, Optional.empty());

        connect(behind, ahead);
        pass(SECOND);
        assertThat(ahead.known).isEmpty();
        assertThat(behind.known).isEmpty();
    }

    /** Delivers a presence to one member only, as if its neighbour had passed it on. */
    private void tell(Member member, int link, Presence presence) {
        member.core.received(now, link, new StateMessage.Changes(List.of(presence), List.of(), false));
        deliver();
    }

    @Test
    void valuesThatExpiredJustBeforeTheNewsOfTheirOwnersReturnAreRestored() {
        Member owner = member("owner", 1);
        Member middle = member("middle", 1);
        Member last = member("last", 1);
        connect(owner, middle);
        int link = connect(middle, last);
        owner.put("mine");
        pass(SECOND);
        tell(last, link, new Presence("owner", 5, 1, true, 1000, 1, false));
        pass(2 * SECOND);
        assertThat(last.known).isEmpty();

        tell(last, link, new Presence("owner", 7, 2, false, 0, 1, false));
        pass(SECOND);

        assertThat(last.known).containsEntry("owner", "mine");
    }

    @Test
    void anOwnerRewritesVoidedValuesThatAreOlderThanItsCurrentLife() {
        Member owner = member("owner", 1);
        Member other = member("other", 1);
        int link = connect(owner, other);
        owner.put("mine");
        pass(SECOND);
        // A tombstone that the owner has already dropped raises its life.
        Entry tombstone = new Entry("owner", "removed", 1, 2, 0, Optional.empty());
        owner.core.received(now, link, new StateMessage.Changes(List.of(), List.of(tombstone), false));

        Presence voided = new Presence("owner", 5, 1, false, 0, 1, true);
        tell(other, link, voided);
        tell(owner, link, voided);
        pass(SECOND);

        assertThat(other.known).containsEntry("owner", "mine");
    }

    @Test
    void twoMembersThatHaveTheSameSayTwoMessages() {
        Member root = member("root", 1);
        Member child = member("child", 1);
        root.core.rootChanged(now, true, List.of(root.id, child.id));
        int link = connect(root, child);
        root.put("one");
        child.put("two");
        pass(SECOND);
        cut(root, child, link);
        messages = 0;
        connect(root, child);
        assertThat(messages).isEqualTo(2);
    }

    @Test
    void theValueOfOneThatDiesRightAfterItCameBackGoesToo() {
        Member root = member("root", 1);
        Member former = member("x", 100);
        root.core.rootChanged(now, true, List.of(root.id, former.id));
        int link = connect(root, former);
        former.put("one");
        end(former, root, link);
        root.core.detached(now, former.id);
        pass(10 * SECOND);
        assertThat(root.known).containsEntry("x", "one (gone)");

        Member later = member("x", 200);
        link = connect(root, later);
        later.put("two");
        pass(SECOND);
        end(later, root, link);
        pass(10 * SECOND);
        assertThat(root.known).containsEntry("x", "two (gone)");
        pass(60 * SECOND);
        assertThat(root.known).doesNotContainKey("x");
    }

    @Test
    void whoComesBackIsAMemberForAllThoughTheRootNeverKnewThatItHadGone() {
        Member formerRoot = member("root", 1);
        Member between = member("between", 1);
        Member former = member("x", 100);
        formerRoot.core.rootChanged(now, true, List.of(formerRoot.id, between.id, former.id));
        int up = connect(formerRoot, between);
        int down = connect(between, former);
        former.put("one");
        end(former, between, down);
        formerRoot.core.detached(now, former.id);
        pass(100 * SECOND);
        cut(formerRoot, between, up);
        members.remove(formerRoot);

        Member root = member("root", 200);
        connect(root, between);
        root.core.rootChanged(now, true, List.of(root.id, between.id));
        Member later = member("x", 300);
        connect(between, later);
        root.core.attached(now, List.of(later.id));
        later.put("two");
        pass(10 * SECOND);
        assertThat(root.known).containsEntry("x", "two");
        assertThat(between.known).containsEntry("x", "two");
    }

    @Test
    void aLifeWithAnEarlierClockIsAMemberThoughTheFormerOneIsStruckAfterItCame() {
        Member root = member("root", 1);
        Member former = member("x", 900);
        root.core.rootChanged(now, true, List.of(root.id, former.id));
        int link = connect(root, former);
        former.put("one");
        end(former, root, link);
        Member later = member("x", 7);
        connect(root, later);
        root.core.attached(now, List.of(later.id));
        later.put("two");
        root.core.detached(now, former.id);
        pass(110 * SECOND);
        assertThat(root.known).containsEntry("x", "two");
    }

    @Test
    void whoHasTooMuchForOneMessageHearsWhatIsNewerAtItsParent() {
        settings = new StateSettings(Duration.ofMinutes(1), 1000, 64_000_000, 4096);
        Member parent = member("parent", 1);
        Member child = member("child", 1);
        Member owner = member("x", 1);
        int below = connect(child, owner);
        for (int i = 0; i < 40; i++) {
            owner.core.put(now, "table" + i, 0, Optional.of(new Value(new byte[5])));
        }
        pass(SECOND);
        cut(child, owner, below);
        owner.core.put(now, "table0", 0, Optional.of(new Value(new byte[5])));
        int link = ++links;
        parent.peers.put(link, owner);
        parent.core.linkOpened(now, link, false);
        Entry newest = owner.core.entriesOf("x").get(0);
        parent.core.received(now, link, new StateMessage.Changes(List.of(), List.of(newest), false));
        parent.core.linkClosed(now, link);
        sent.clear();

        connect(parent, child);
        pass(SECOND);
        assertThat(child.numbers).containsEntry("x/table0", 41L);
        assertThat(parent.numbers).hasSize(40);
    }

    @Test
    @Tag("long")
    void removedValuesTakeNoRoomForEver() {
        settings = LITTLE_ROOM;
        Member root = member("root", 1);
        root.core.rootChanged(now, true, List.of(root.id));
        for (int i = 0; i < 200; i++) {
            assertThat(root.core.put(now, "job-" + i, 0, Optional.of(new Value(new byte[1]))))
                    .isEmpty();
            root.core.put(now, "job-" + i, 0, Optional.empty());
            pass(60 * SECOND);
        }
    }

    @Test
    void noValueIsBetterThanOneThatIsNotTrueAnyMore() {
        settings = LITTLE_ROOM;
        Member root = member("root", 1);
        Member child = member("child", 1);
        root.core.rootChanged(now, true, List.of(root.id, child.id));
        int link = connect(root, child);
        child.put("small");
        assertThat(root.known).containsKey("child");
        cut(root, child, link);
        root.core.put(now, "t", 0, Optional.of(new Value(new byte[3700])));
        child.put("y".repeat(1000));
        connect(root, child);
        pass(SECOND);
        assertThat(root.known).doesNotContainKey("child");
        assertThat(root.refused).contains("child");
    }

    @Test
    void nobodyWaitsForOthersWhoseValuesChangeAllTheTime() {
        Member parent = member("parent", 1);
        Member child = member("child", 1);
        connect(parent, child);
        int feed = ++links;
        parent.core.linkOpened(now, feed, false);
        parent.peers.put(feed, child);
        for (long number = 1; number <= 3; number++) {
            List<Entry> news = new ArrayList<>();
            for (int owner = 10; owner < 50; owner++) {
                news.add(new Entry("owner" + owner, "t", 1, number, 0, Optional.of(new Value(new byte[16_000]))));
            }
            parent.core.received(now, feed, new StateMessage.Changes(List.of(), news, false));
            // Four messages are on their way, and the child has taken none of them.
            for (int i = 0; i < 6; i++) {
                sent.stream()
                        .filter(next -> next.to() == child && next.message() instanceof StateMessage.Changes)
                        .findFirst()
                        .ifPresent(next -> {
                            sent.remove(next);
                            child.core.received(now, next.link(), next.message());
                            deliverAnswers(parent);
                        });
            }
        }
        assertThat(child.numbers).hasSizeGreaterThan(30);
    }

    private void deliverAnswers(Member to) {
        for (Sent next : List.copyOf(sent)) {
            if (next.to() == to) {
                sent.remove(next);
                to.core.received(now, next.link(), next.message());
            }
        }
    }

    private void ask(Member member, long atMostMillis, String... members) {
        Value question = new Value(new byte[] {1});
        member.core
                .queries()
                .ask(now, new StateMessage.Asked(7, "any", question, atMostMillis, List.of()), List.of(members));
        deliver();
    }

    @Test
    void whoAsksHearsAllAndThenTheEnd() {
        Member first = member("a", 1);
        Member middle = member("b", 1);
        connect(first, middle);
        connect(middle, member("c", 1));
        connect(middle, member("d", 1));
        ask(first, 1000);
        pass(SECOND / 10);
        assertThat(first.heard)
                .containsExactlyInAnyOrder("a", "b", "c", "d", "end")
                .endsWith("end");
    }

    @Test
    void aMemberThatDoesNotAnswerHoldsUpNobodyLongerThanWasAskedFor() {
        Member first = member("a", 1);
        Member middle = member("b", 1);
        Member silent = member("c", 1);
        silent.mute = true;
        connect(first, middle);
        connect(middle, silent);
        ask(first, 1000);
        pass(SECOND / 2);
        assertThat(first.heard).containsExactlyInAnyOrder("a", "b");
        pass(SECOND / 2);
        assertThat(first.heard).containsExactlyInAnyOrder("a", "b", "end");
    }

    @Test
    void aCopyThatArrivesLongAfterTheQueryDoesNotRunTheResponderAgain() {
        Member first = member("a", 1);
        Member middle = member("b", 1);
        connect(first, middle);
        ask(first, 1000);
        pass(60 * SECOND);

        // A member that has not yet seen the query passes it on, as it does after a delay on a lossy link.
        Member delayed = member("c", 1);
        connect(middle, delayed);
        ask(delayed, 1000);

        assertThat(middle.timesAsked).isEqualTo(1);
    }

    @Test
    void aCopyThatArrivesAfterManyOtherQueriesDoesNotRunTheResponderAgain() {
        Member first = member("a", 1);
        Member middle = member("b", 1);
        connect(first, middle);
        ask(first, 1000);
        int otherCount = 1500;
        for (int id = 100; id < 100 + otherCount; id++) {
            StateMessage.Asked other = new StateMessage.Asked(id, "any", new Value(new byte[0]), 1000, List.of());
            first.core.queries().ask(now, other, List.of());
            deliver();
        }

        Member delayed = member("c", 1);
        connect(middle, delayed);
        ask(delayed, 1000);

        assertThat(middle.timesAsked).isEqualTo(1 + otherCount);
    }

    @Test
    void aQueryReachesTheEndOfADeepTree() {
        Member first = member("m0", 1);
        Member last = first;
        for (int i = 1; i < 100; i++) {
            Member next = member("m" + i, 1);
            connect(last, next);
            last = next;
        }
        ask(first, 1000);
        pass(SECOND / 2);
        assertThat(first.heard).hasSize(101).endsWith("end");
    }

    @Test
    void aQueryForTheRootTravelsOnlyUpwards() {
        Member root = member("root", 1);
        Member middle = member("middle", 1);
        Member asking = member("asking", 1);
        connect(root, middle);
        connect(root, member("uncle", 1));
        connect(middle, asking);
        connect(middle, member("sibling", 1));
        connect(asking, member("child", 1));
        List<String> to = List.of("root");
        String topic = StateMessage.Asked.TO_ROOT_PREFIX + "any";
        int before = messages;

        asking.core.queries().ask(now, new StateMessage.Asked(7, topic, new Value(new byte[0]), 1000, to), to);
        deliver();
        pass(SECOND / 10);

        assertThat(asking.heard).containsExactly("root", "end");
        assertThat(messages - before).isEqualTo(4);
    }

    @Test
    void aLinkThatClosesIsNotWaitedFor() {
        Member first = member("a", 1);
        Member lost = member("b", 1);
        lost.mute = true;
        int link = connect(first, lost);
        ask(first, 1000);
        cut(first, lost, link);
        pass(SECOND / 10);
        assertThat(first.heard).containsExactlyInAnyOrder("a", "end");
    }

    @Test
    void aMemberThatMovesMeanwhileIsAskedOnceAndHeard() {
        Member first = member("a", 1);
        Member left = member("b", 1);
        Member right = member("c", 1);
        Member moving = member("d", 1);
        moving.mute = true;
        connect(first, left);
        connect(first, right);
        int link = connect(left, moving);
        connect(moving, member("e", 1));
        ask(first, 1000, "a", "b", "c", "d", "e");
        cut(left, moving, link);
        connect(right, moving);
        pass(SECOND / 10);
        moving.core.queries().submitOwnResponse(now, 7, Optional.empty(), Optional.empty());
        pass(SECOND / 2);
        assertThat(first.heard)
                .containsExactlyInAnyOrder("a", "b", "c", "d", "e", "end")
                .endsWith("end");
        assertThat(moving.timesAsked).isEqualTo(1);
    }

    @Test
    void aValueWithoutRoomIsRefusedAndTold() {
        settings = LITTLE_ROOM;
        Member root = member("root", 1);
        Member child = member("child", 1);
        connect(root, child);
        root.put("x".repeat(900));
        Optional<String> refusal = root.core.put(now, "u", 0, Optional.of(new Value(new byte[3500])));
        assertThat(refusal).hasValueSatisfying(why -> assertThat(why).contains("4000", "banyan.state.memory"));
        assertThat(child.core.put(now, "t", 0, Optional.of(new Value(new byte[900]))))
                .isEmpty();
        for (int i = 0; i < 3; i++) {
            Member other = member("other" + i, 1);
            assertThat(other.core.put(now, "t", 0, Optional.of(new Value(new byte[900]))))
                    .isEmpty();
            connect(child, other);
            pass(SECOND);
        }
        assertThat(child.refused).contains("other2");
    }

    @Test
    void theMemberTableAndTheValuesHaveSeparateBudgets() {
        settings = LITTLE_ROOM;
        Member root = member("root", 1);
        assertThat(root.core.put(now, "t", 0, Optional.of(new Value(new byte[3900]))))
                .isEmpty();
        for (int i = 0; i < 50; i++) {
            Member other = member("other" + i, 1);
            other.core.put(now, StateCore.MEMBER_TABLE, 0, Optional.of(new Value(new byte[100])));
            connect(root, other);
        }
        pass(SECOND);
        assertThat(members).allSatisfy(member -> {
            assertThat(member.known).hasSize(51);
            assertThat(member.refused).isEmpty();
        });
    }

    @Test
    void aValueThatWasRefusedComesOnceThereIsRoom() {
        Member root = member("root", 1);
        List<Member> others = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Member other = member("other" + i, 1);
            others.add(other);
            connect(root, other);
            other.put("x".repeat(900));
            pass(SECOND / 10);
        }
        settings = LITTLE_ROOM;
        Member child = member("child", 1);
        connect(root, child);
        pass(SECOND);
        assertThat(child.known).hasSize(4);
        assertThat(child.refused).hasSize(1);
        String refused = child.refused.get(0);
        Member kept = others.stream()
                .filter(other -> !other.id.name().equals(refused))
                .findFirst()
                .orElseThrow();
        assertThat(kept.core.put(now, "t", 0, Optional.empty())).isEmpty();
        deliver();
        pass(11 * SECOND);
        assertThat(child.known).hasSize(4).containsKey(refused);
        int before = messages;
        pass(60 * SECOND);
        assertThat(messages).as("nothing is missing any more").isEqualTo(before);
    }
}
