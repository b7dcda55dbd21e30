package dev.banyan.overlay.engine.state.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.Cases;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Partitions that last about as long as the grace time, on slow links, while members write and restart. */
@Tag("long")
class StateConvergenceTest {
    private static final StateSettings SETTINGS = new StateSettings(Duration.ofSeconds(10), 1000, 1_000_000, 64 * 1024);
    private static final long STEP_NANOS = Duration.ofMillis(250).toNanos();
    private static final int SIZE = 5;
    private static final int RUNS_PER_SEED = 25;

    /** One direction of a link. */
    private record Channel(Member to, ArrayDeque<StateMessage> queue) {}

    private final class Member implements StateActions {
        final NodeId id;
        final StateCore core;
        final Map<Integer, Channel> channels = new TreeMap<>();
        final Map<Key, Entry> alive = new TreeMap<>();
        /** Null if the member has no certificate. */
        final FakeSignatures signatures = signing ? new FakeSignatures() : null;

        Member parent;
        int parentLink;
        List<NodeId> roster = List.of();

        Member(int index) {
            id = new NodeId("m" + index, 1 + now, "host:" + index);
            core = new StateCore(id, SETTINGS, this, new NoMemberTable());
            write(StateCore.MEMBER_TABLE);
            write("load");
        }

        void write(String table) {
            assertThat(core.put(now, table, 0, Optional.of(new Value(new byte[1]))))
                    .isEmpty();
        }

        Member root() {
            return parent == null ? this : parent.root();
        }

        void attach(Member to) {
            parent = to;
            parentLink = ++links;
            channels.put(parentLink, new Channel(to, new ArrayDeque<>()));
            to.channels.put(parentLink, new Channel(this, new ArrayDeque<>()));
            to.core.linkOpened(now, parentLink, false);
            core.linkOpened(now, parentLink, true);
        }

        void detach() {
            if (parent != null) {
                for (Member end : List.of(this, parent)) {
                    end.channels.remove(parentLink);
                    end.core.linkClosed(now, parentLink);
                }
                parent = null;
            }
        }

        void updateRoster() {
            List<NodeId> before = roster;
            roster = members.stream()
                    .filter(other -> other.root().equals(this))
                    .map(other -> other.id)
                    .toList();
            if (before.isEmpty() != roster.isEmpty()) {
                core.rootChanged(now, !roster.isEmpty(), roster);
            } else if (!before.equals(roster)) {
                core.attached(
                        now,
                        roster.stream().filter(other -> !before.contains(other)).toList());
                before.stream().filter(other -> !roster.contains(other)).forEach(other -> core.detached(now, other));
            }
        }

        @Override
        public Optional<StateSignatures> signatures() {
            return Optional.ofNullable(signatures);
        }

        @Override
        public void send(int link, StateMessage message) {
            channels.get(link).queue().add(message);
        }

        @Override
        public void valueChanged(Entry entry, boolean isAlive) {
            alive.compute(entry.key(), (key, before) -> isAlive ? unsigned(entry) : null);
        }

        @Override
        public void valueForgotten(Entry entry) {
            alive.remove(entry.key());
        }

        @Override
        public void valueRefused(Entry entry) {
            throw new AssertionError(entry);
        }

        @Override
        public void queryReceived(StateMessage.Asked question) {}

        @Override
        public void responsesReceived(long query, List<StateMessage.Answer> answers, boolean last) {}
    }

    private final List<Member> members = new ArrayList<>();
    private SplittableRandom random;
    private long now;
    private int links;
    private boolean signing;

    static LongStream seeds() {
        return Cases.seedStream(200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allMembersSeeAllValuesOnceTheTreeIsWhole(long seed) {
        random = new SplittableRandom(seed);
        signing = Math.floorMod(seed, 3) != 0;
        for (int run = 0; run < RUNS_PER_SEED; run++) {
            members.clear();
            for (int index = 0; index < SIZE; index++) {
                members.add(new Member(index));
            }
            heal();
            for (int fault = 0; fault < 12; fault++) {
                disturb(random.nextInt(SIZE));
                pass(random.nextInt(1, 30), true);
            }
            heal();
            pass(200, false);

            Map<Key, Entry> written = new TreeMap<>();
            members.forEach(owner ->
                    owner.core.entriesOf(owner.id.name()).forEach(entry -> written.put(entry.key(), unsigned(entry))));
            for (Member member : members) {
                assertThat(member.alive)
                        .as("%s in run %d", member.id.name(), run)
                        .containsExactlyInAnyOrderEntriesOf(written);
                assertThat(member.signatures == null ? List.of() : member.signatures.rejected)
                        .isEmpty();
                assertThat(member.channels.values())
                        .allMatch(channel -> channel.queue().isEmpty());
            }
        }
    }

    /** An owner signs its entry after it has reported the change. */
    private static Entry unsigned(Entry entry) {
        return new Entry(
                entry.owner(), entry.table(), entry.life(), entry.number(), entry.writtenMillis(), entry.value());
    }

    private void disturb(int index) {
        Member member = members.get(index);
        member.detach();
        if (random.nextInt(10) == 0) {
            members.stream().filter(child -> member.equals(child.parent)).forEach(Member::detach);
            members.set(index, new Member(index));
        } else if (index > 0 && random.nextBoolean()) {
            member.attach(members.get(random.nextInt(index)));
        }
    }

    private void heal() {
        for (int index = 1; index < SIZE; index++) {
            if (members.get(index).parent == null) {
                members.get(index).attach(members.get(random.nextInt(index)));
            }
        }
        pass(20, true);
    }

    private void pass(int steps, boolean writing) {
        members.forEach(Member::updateRoster);
        for (int step = 0; step < steps; step++) {
            now += STEP_NANOS;
            for (Member member : members) {
                if (writing && random.nextInt(4) == 0) {
                    member.write("load");
                }
                if (member.core.nextWakeNanos() <= now) {
                    member.core.tick(now);
                }
                if (member.signatures != null && random.nextBoolean()) {
                    member.signatures.complete(member.core, now);
                }
                member.channels.forEach((link, channel) -> {
                    boolean delivers = random.nextBoolean();
                    while (delivers && !channel.queue().isEmpty()) {
                        channel.to().core.received(now, link, channel.queue().remove());
                    }
                });
            }
        }
    }
}
