package dev.banyan.overlay.engine.state.core;

import static dev.banyan.overlay.engine.state.core.FakeSignatures.text;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignedEntriesTest {
    private static final StateSettings SETTINGS =
            new StateSettings(Duration.ofMinutes(1), 16_384, 64_000_000, 64 * 1024);
    private static final long LIFE = FakeSignatures.NOW_MILLIS;
    private static final long HORIZON = LIFE + (1L << 42);
    private static final int THIEF = 0;

    private enum Mode {
        /** It neither signs nor relays signatures. */
        STRIPS,
        SIGNS
    }

    private record Sent(Member to, int link, StateMessage message) {}

    private final class Member implements StateActions {
        final Mode mode;
        final FakeSignatures signatures;
        final StateCore core;
        final Map<Integer, Member> peers = new TreeMap<>();
        final Map<String, String> alive = new TreeMap<>();
        final List<String> seen = new ArrayList<>();

        Member(String name, Mode mode) {
            this(name, mode, LIFE);
        }

        Member(String name, Mode mode, long life) {
            this.mode = mode;
            this.signatures = new FakeSignatures();
            this.core = new StateCore(new NodeId(name, life, name + ":1"), SETTINGS, this, new NoMemberTable());
            core.linkOpened(now, THIEF, false);
            members.add(this);
        }

        Entry put(String value) {
            assertThat(core.put(now, "t", 0, Optional.ofNullable(value).map(FakeSignatures::text)))
                    .isEmpty();
            pass(1);
            return core.entriesOf("a").get(0);
        }

        void hears(Entry entry) {
            core.received(now, THIEF, new StateMessage.Changes(List.of(), List.of(entry), false));
            pass(1);
        }

        void hears(Presence presence) {
            core.received(now, THIEF, new StateMessage.Changes(List.of(presence), List.of(), false));
            pass(1);
        }

        @Override
        public Optional<StateSignatures> signatures() {
            return mode == Mode.STRIPS ? Optional.empty() : Optional.of(signatures);
        }

        @Override
        public void send(int link, StateMessage message) {
            if (link != THIEF) {
                Member to = peers.get(link);
                sent.add(new Sent(to, link, to.mode == Mode.STRIPS ? withoutSeals(message) : message));
                history.add(message);
            }
        }

        @Override
        public void valueChanged(Entry entry, boolean isAlive) {
            String value = entry.value()
                    .map(it -> new String(it.bytes(), StandardCharsets.UTF_8))
                    .orElse(null);
            seen.add(value);
            alive.compute(entry.owner() + "/" + entry.table(), (key, before) -> isAlive ? value : null);
        }

        @Override
        public void valueForgotten(Entry entry) {
            alive.remove(entry.owner() + "/" + entry.table());
        }

        @Override
        public void valueRefused(Entry entry) {
            throw new AssertionError(entry);
        }

        @Override
        public void queryReceived(StateMessage.Asked question) {}

        @Override
        public void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last) {}
    }

    private final List<Member> members = new ArrayList<>();
    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private final List<StateMessage> history = new ArrayList<>();
    private long now;
    private int links;

    private static Entry stripped(Entry entry) {
        return new Entry(entry.owner(), entry.table(), entry.life(), entry.number(), 0, entry.value());
    }

    private static StateMessage withoutSeals(StateMessage message) {
        return message instanceof StateMessage.Changes changes
                ? new StateMessage.Changes(
                        changes.presences(),
                        changes.entries().stream()
                                .map(SignedEntriesTest::stripped)
                                .toList(),
                        changes.more())
                : message;
    }

    private static Entry signed(Entry entry) {
        return entry.withSeal(FakeSignatures.seal(List.of(entry)));
    }

    private int connect(Member parent, Member child) {
        int link = ++links;
        parent.peers.put(link, child);
        child.peers.put(link, parent);
        parent.core.linkOpened(now, link, false);
        child.core.linkOpened(now, link, true);
        pass(1);
        return link;
    }

    private void cut(int link) {
        members.forEach(member -> member.core.linkClosed(now, link));
    }

    private void pass(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            now += 100_000_000L;
            for (Member member : members) {
                member.signatures.nowMillis += 100;
                if (member.core.nextWakeNanos() <= now) {
                    member.core.tick(now);
                }
            }
            do {
                for (Sent next = sent.poll(); next != null; next = sent.poll()) {
                    next.to().core.received(now, next.link(), next.message());
                }
            } while (members.stream().anyMatch(member -> member.signatures.complete(member.core, now)));
        }
    }

    private void assertSilent() {
        pass(20);
        history.clear();
        pass(60);
        assertThat(history).isEmpty();
    }

    @Test
    void aForgedHighVersionNeitherDisplacesNorBlocksTheValueNorMovesItsOwner() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        connect(a, b);
        Entry real = a.put("1");
        Entry forged = new Entry("a", "t", LIFE + 1000, Long.MAX_VALUE, 0, Optional.of(text("evil")), real.seal());
        a.hears(forged);
        b.hears(forged);

        assertThat(a.put("2").life()).isEqualTo(LIFE);
        assertThat(b.seen).containsExactly("1", "2");
        assertThat(a.signatures.rejected).containsExactly("a");
        assertThat(b.signatures.rejected).containsExactly("a");
        assertSilent();
    }

    @Test
    void rejectingUnsignedValuesCausesNoFurtherTraffic() {
        Member a = new Member("a", Mode.STRIPS);
        Member b = new Member("b", Mode.SIGNS);
        a.put("1");
        connect(a, b);
        assertSilent();
        assertThat(b.seen).isEmpty();
        assertThat(b.signatures.rejected).containsExactly("a");
    }

    @Test
    void aRemovedValueCannotBeReplayedAfterItsRemovalHasExpired() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        int link = connect(a, b);
        Entry first = a.put("1");
        a.put(null);
        cut(link);
        pass(2 * 3600);
        assertThat(b.core.entriesOf("a")).isEmpty();

        b.hears(signed(first));
        assertThat(b.seen).containsOnlyOnce("1");
    }

    @Test
    void aForgedDepartureLetsNoOlderValueBackIn() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        int link = connect(a, b);
        Entry first = a.put("1");
        a.put("2");
        cut(link);
        b.hears(new Presence("a", 1, 0, true, 0, LIFE, true));
        pass(2 * 3600);
        b.hears(signed(first));
        assertThat(b.seen).containsOnlyOnce("1");

        connect(a, b);
        pass(5);
        assertThat(b.alive).containsEntry("a/t", "2");
        assertSilent();
    }

    @ParameterizedTest
    @ValueSource(longs = {LIFE, HORIZON, Long.MAX_VALUE})
    void aLiveOwnerOutlastsEveryAnnouncementOfItsDeparture(long version) {
        for (Presence forged : List.of(
                new Presence("a", version, 0, true, Long.MAX_VALUE / 4_000_000, version, false),
                new Presence("a", version, 0, true, 1, version, false),
                new Presence("a", version, 0, true, 0, version, true),
                new Presence("a", version, 0, false, 0, version, true))) {
            members.clear();
            Member a = new Member("a", Mode.SIGNS);
            Member b = new Member("b", Mode.SIGNS);
            int link = connect(a, b);
            a.put("1");
            cut(link);
            b.hears(forged);
            // The same version with other content would hide the first one from comparisons.
            a.hears(new Presence("a", version, 0, false, 0, 0, false));
            connect(a, b);
            pass(15);
            assertThat(b.alive).as("%s", forged).containsEntry("a/t", "1");
            assertSilent();
        }
    }

    @Test
    void anOwnerWhoseClockWasSetBackContinuesAboveTheFloor() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        int link = connect(a, b);
        a.core.put(now, StateCore.MEMBER_TABLE, 0, Optional.of(text("before")));
        pass(1);
        cut(link);
        b.hears(new Presence("a", 1, 0, true, 0, LIFE, true));
        pass(2 * 3600);

        Member restarted = new Member("a", Mode.SIGNS, LIFE - 1000);
        restarted.core.put(now, StateCore.MEMBER_TABLE, 0, Optional.of(text("after")));
        connect(b, restarted);
        assertThat(b.alive).containsEntry("a/" + StateCore.MEMBER_TABLE, "after");
    }

    @Test
    void theVersionsOfARevokedCertificateDoNotBlockASuccessor() {
        Member b = new Member("b", Mode.SIGNS);
        b.hears(signed(new Entry("a", "t", HORIZON, 1, 0, Optional.of(text("stolen")))));
        b.core.trustChanged(now, b.core.authors());
        assertThat(b.alive).isEmpty();

        Member a = new Member("a", Mode.SIGNS);
        connect(b, a);
        assertThat(a.put("1").life()).isEqualTo(LIFE);
        assertThat(b.seen).containsExactly("stolen", "1");
    }

    @Test
    void aRejectedValueIsFetchedAgainWhenItsAuthorityBecomesTrusted() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        b.signatures.untrusted.add("a");
        b.core.put(now, "t", 0, Optional.of(text("own")));
        connect(a, b);
        a.put("1");
        assertSilent();
        b.signatures.untrusted.clear();
        b.core.trustChanged(now, b.core.authors());
        pass(2);
        assertThat(b.seen).containsExactly("own", "1");
    }

    @Test
    void anOwnerSignsOnlyWhatItSendsAndALinkCarriesItsCertificateOnce() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        a.core.linkClosed(now, THIEF);
        IntStream.range(0, 1000).forEach(i -> a.core.put(now, "t" + i % 4, 0, Optional.of(text("v" + i))));
        connect(a, b);
        assertThat(a.signatures.signedCount).isEqualTo(1);
        a.put("later");

        assertThat(b.alive).hasSize(5);
        assertThat(history.stream()
                        .filter(StateMessage.Changes.class::isInstance)
                        .flatMap(message -> ((StateMessage.Changes) message).entries().stream())
                        .filter(entry ->
                                entry.seal().orElseThrow().certificates().bytes().length > 0))
                .hasSize(1);
    }

    @Test
    void theRemovalThatANeighbourSendsAsItLeavesIsStillVerified() {
        Member b = new Member("b", Mode.SIGNS);
        for (Entry entry : List.of(
                new Entry("a", "t", LIFE, 1, 0, Optional.of(text("1"))),
                new Entry("a", "t", LIFE, 2, 0, Optional.empty()))) {
            b.core.received(now, THIEF, new StateMessage.Changes(List.of(), List.of(signed(entry)), false));
        }
        b.core.linkClosed(now, THIEF);
        pass(1);
        assertThat(b.seen).containsExactly("1", null);
    }

    @Test
    void entriesThatArriveFasterThanTheyAreVerifiedAreFetchedAgain() {
        Member a = new Member("a", Mode.SIGNS);
        Member b = new Member("b", Mode.SIGNS);
        connect(a, b);
        for (int i = 0; i < 400; i++) {
            now += UpdateSender.INTERVAL_NANOS;
            a.core.put(now, "t" + i, 0, Optional.of(new Value(new byte[16_000])));
        }
        pass(5);
        assertThat(b.alive).hasSize(400);
        assertThat(history).anyMatch(StateMessage.Whole.class::isInstance);
    }
}
