package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimMetrics;
import dev.banyan.tree.sim.SimPartition;
import dev.banyan.tree.sim.Simulation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What members know of each other's values, whatever happens to them and to the network. */
class StateSimulationTest {
    private static final String TABLE = "load";
    private static final Duration GRACE = Duration.ofMinutes(1);
    private static final int FEW = 1000;

    static LongStream seeds() {
        return SimGroups.seeds(20);
    }

    /** What each living member knows, and what each has written last. */
    private static final class Book implements SimValues {
        private final WorkloadGroup group;
        private final Map<NodeId, Map<String, String>> known = new TreeMap<>();
        private final Map<NodeId, String> written = new TreeMap<>();
        private int numbers;

        Book(WorkloadGroup group) {
            this.group = group;
            group.watchValues(this);
        }

        @Override
        public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {
            Map<String, String> own = known.computeIfAbsent(member, id -> new TreeMap<>());
            entry.value()
                    .ifPresentOrElse(
                            value -> own.put(entry.owner(), text(value) + (alive ? "" : " (gone)")),
                            () -> own.remove(entry.owner()));
        }

        private static String text(Value value) {
            return new String(value.bytes(), StandardCharsets.UTF_8);
        }

        @Override
        public void forgotten(long nowNanos, NodeId member, Entry entry) {
            known.getOrDefault(member, Map.of()).remove(entry.owner());
        }

        /** @return what it writes */
        String put(int index) {
            String text = "value " + ++numbers;
            group.node(index).ifPresent(node -> {
                written.put(node.id(), text);
                group.put(index, TABLE, Optional.of(new Value(text.getBytes(StandardCharsets.UTF_8))));
            });
            return text;
        }

        void remove(int index) {
            group.node(index).ifPresent(node -> {
                written.remove(node.id());
                group.put(index, TABLE, Optional.empty());
            });
        }

        /** What the living have written, by name. */
        Map<String, String> truth() {
            Map<String, String> truth = new TreeMap<>();
            group.alive()
                    .forEach(node -> Optional.ofNullable(written.get(node.id()))
                            .ifPresent(value -> truth.put(node.id().name(), value)));
            return truth;
        }

        /** A member that knows something else; without the values of those that have gone, if these may still be known. */
        Optional<String> firstDifference(boolean mayKnowGone) {
            Map<String, String> truth = truth();
            for (SimNode node : group.alive()) {
                Map<String, String> own = new TreeMap<>(known.getOrDefault(node.id(), Map.of()));
                if (mayKnowGone) {
                    own.values().removeIf(value -> value.endsWith(" (gone)"));
                }
                if (!own.equals(truth)) {
                    return Optional.of(difference(node.id(), own, truth));
                }
            }
            return Optional.empty();
        }

        private static String difference(NodeId node, Map<String, String> own, Map<String, String> truth) {
            Map<String, String> wrong = new TreeMap<>(own);
            wrong.entrySet().removeAll(truth.entrySet());
            Map<String, String> missing = new TreeMap<>(truth);
            missing.entrySet().removeAll(own.entrySet());
            return node + " has " + wrong + ", and lacks " + missing;
        }
    }

    private static void agree(Book book, Simulation simulation, Duration within, boolean mayKnowGone) {
        long limitNanos = simulation.nowNanos() + within.toNanos();
        // A comparison of all members costs as much as a thousand events.
        while (book.firstDifference(mayKnowGone).isPresent() && simulation.nowNanos() < limitNanos) {
            simulation.runUntil(Math.min(limitNanos, simulation.nowNanos() + TimeUnit.MILLISECONDS.toNanos(50)));
        }
        assertThat(book.firstDifference(mayKnowGone))
                .as("%s at %d ms", SimGroups.rerun(simulation), simulation.nowNanos() / 1_000_000)
                .isEmpty();
    }

    private static WorkloadGroup grown(long seed, int members) {
        return SimGroups.grown(
                SimGroups.withoutBuilder(seed, 4), members, Duration.ofSeconds(4), 1, Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void allKnowTheLatestOfAllAfterCrashesRestartsFreezesAndAPartition(long seed) {
        int members = Integer.getInteger("banyan.storm.members", 40);
        WorkloadGroup group = grown(seed, members);
        Simulation simulation = group.simulation();
        Book book = new Book(group);
        SplittableRandom random = new SplittableRandom(seed);
        long begin = simulation.nowNanos();
        long spanNanos = TimeUnit.SECONDS.toNanos(90);
        for (int i = 0; i < 300; i++) {
            int index = random.nextInt(members);
            long at = begin + random.nextLong(spanNanos);
            int what = random.nextInt(20);
            simulation.at(at, "event " + i, () -> {
                if (what == 0 && index != 0) {
                    group.crash(index);
                } else if (what <= 2 && group.node(index).isEmpty()) {
                    group.join(index, 0);
                } else if (what == 3) {
                    SimGroups.freeze(simulation, index, TimeUnit.SECONDS.toNanos(1 + random.nextInt(20)));
                } else if (what == 4) {
                    book.remove(index);
                } else {
                    book.put(index);
                }
            });
        }
        List<Integer> left = IntStream.range(0, members)
                .filter(index -> random.nextBoolean())
                .boxed()
                .toList();
        List<Integer> right = IntStream.range(0, members)
                .filter(index -> !left.contains(index))
                .boxed()
                .toList();
        simulation.at(begin + random.nextLong(spanNanos / 2), "partition", () -> {
            SimPartition partition = simulation.partition(left, right);
            long healNanos = simulation.nowNanos() + random.nextLong(spanNanos / 2);
            simulation.at(healNanos, "heal", () -> simulation.heal(partition));
        });
        simulation.runUntil(begin + spanNanos + TimeUnit.SECONDS.toNanos(20));
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        agree(book, simulation, Duration.ofSeconds(10), true);
        agree(book, simulation, GRACE.plusSeconds(15), false);
    }

    /** Twenty members write and agree; then members 0 to 9 and 10 to 19 do not reach each other. */
    private static SimPartition cutInTwoWhenAllKnowAll(Book book, Simulation simulation) {
        IntStream.range(0, 20).forEach(book::put);
        agree(book, simulation, Duration.ofSeconds(5), false);
        return simulation.partition(
                IntStream.range(0, 10).boxed().toList(),
                IntStream.range(10, 20).boxed().toList());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPartitionThatOutlastsTheGraceTimeRevivesNobodyAndLosesNothing(long seed) {
        WorkloadGroup group = grown(seed, 20);
        Simulation simulation = group.simulation();
        Book book = new Book(group);
        SimPartition partition = cutInTwoWhenAllKnowAll(book, simulation);
        simulation.runFor(Duration.ofSeconds(20));
        group.crash(3);
        group.crash(13);
        simulation.runFor(GRACE.plusSeconds(30));
        simulation.heal(partition);
        SimGroups.becomesOneTree(group, Duration.ofSeconds(20));
        agree(book, simulation, Duration.ofSeconds(10), false);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void whoStartsAgainWhileTheGroupIsCutInTwoIsKnownWhetherItLivesAfterwardsOrNot(long seed) {
        WorkloadGroup group = grown(seed, 20);
        Simulation simulation = group.simulation();
        Book book = new Book(group);
        SimPartition partition = cutInTwoWhenAllKnowAll(book, simulation);
        simulation.runFor(GRACE.plusSeconds(30));
        for (int index : new int[] {3, 13}) {
            group.crash(index);
            simulation.runFor(Duration.ofSeconds(1));
            group.join(index, 0);
            simulation.runFor(Duration.ofSeconds(10));
            book.put(index);
        }
        simulation.runFor(Duration.ofSeconds(10));
        simulation.heal(partition);
        simulation.runFor(Duration.ofMillis(500 * (seed % 12)));
        group.crash(13);
        SimGroups.becomesOneTree(group, Duration.ofSeconds(30));
        agree(book, simulation, GRACE.plusSeconds(30), false);
    }

    /** How many members have heard of the last value of one of them. */
    private static final class Audience implements SimValues {
        private final String owner;
        private long number;
        private int members;

        Audience(String owner) {
            this.owner = owner;
        }

        @Override
        public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {
            if (entry.owner().equals(owner)) {
                members = entry.number() == number ? members + 1 : 1;
                number = entry.number();
            }
        }

        @Override
        public void forgotten(long nowNanos, NodeId member, Entry entry) {
            throw new AssertionError(member + " forgets " + entry);
        }
    }

    /** With {@code -Dbanyan.members=10000} of as many, which takes some minutes and 8 GiB of heap. */
    @Test
    void oneChangeIsOneMessageForEachMemberAndNothingIsSaidWhileNothingChanges(TestReporter reporter) {
        int members = Integer.getInteger("banyan.members", 200);
        WorkloadGroup group = large(members);
        Audience audience = new Audience("n" + members / 2);
        group.watchValues(audience);
        becomeIdle(group);
        long calm = messagesWithinFiveSeconds(group);
        Optional<Value> value = Optional.of(new Value(new byte[1024]));
        allWrite(group, members, value);
        assertThat(audience.members).isEqualTo(members);
        becomeIdle(group);
        double idleBytes = bytesPerMemberAndSecond(group);
        long idle = messagesWithinFiveSeconds(group);
        assertThat(idle).as("with values").isLessThanOrEqualTo(calm + calm / 100);
        // The first change also wakes the links to the root. Both windows begin in the same phase of the others'
        // heartbeats.
        group.put(members / 2, TABLE, value);
        group.simulation().runFor(Duration.ofSeconds(3));
        long active = messagesWithinFiveSeconds(group);
        group.simulation().runFor(Duration.ofSeconds(1));
        group.put(members / 2, TABLE, value);
        long change = messagesWithinFiveSeconds(group) - active;
        assertThat(change).isLessThanOrEqualTo((long) (1.2 * members));
        assertThat(audience.members).isEqualTo(members);
        if (members > FEW) {
            WorkloadGroup few = large(FEW);
            allWrite(few, FEW, value);
            becomeIdle(few);
            double idleBytesOfFew = bytesPerMemberAndSecond(few);
            reporter.publishEntry("messages of a change, for each member", Double.toString((double) change / members));
            reporter.publishEntry(
                    "bytes per member and second while idle, with " + FEW + " and " + members + " members",
                    idleBytesOfFew + ", " + idleBytes);
            assertThat(idleBytes).isLessThanOrEqualTo(1.1 * idleBytesOfFew);
        }
    }

    private static void becomeIdle(WorkloadGroup group) {
        group.simulation().runFor(Duration.ofSeconds(25));
        assertThat(group.alive()).allMatch(node -> node.attachment().isIdle());
    }

    private static WorkloadGroup large(int members) {
        return SimGroups.grown(
                SimGroups.atFirstPlaces(1, 8), members, Duration.ofSeconds(20), 1, Duration.ofSeconds(40));
    }

    /** Within ten seconds; then all have heard all. */
    private static void allWrite(WorkloadGroup group, int members, Optional<Value> value) {
        Simulation simulation = group.simulation();
        long begin = simulation.nowNanos();
        for (int i = 0; i < members; i++) {
            int index = i;
            simulation.at(begin + i * 10_000_000_000L / members, "put", () -> group.put(index, TABLE, value));
        }
        simulation.runFor(Duration.ofSeconds(20));
    }

    private static double bytesPerMemberAndSecond(WorkloadGroup group) {
        long before = bytes(group);
        group.simulation().runFor(Duration.ofSeconds(5));
        return (bytes(group) - before) / 5.0 / group.alive().size();
    }

    private static long bytes(WorkloadGroup group) {
        SimMetrics metrics = group.simulation().metrics();
        return group.alive().stream()
                .mapToInt(node -> SimNames.index(node.id()))
                .mapToLong(index -> metrics.linkBytesSent(index, SimWire.CONTROL) + metrics.datagramBytesSent(index))
                .sum();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aQuestionIsAnsweredByAllWhoLiveAndEndsInTimeWhoeverDies(long seed) {
        WorkloadGroup group = grown(seed, 40);
        Simulation simulation = group.simulation();
        TreeSet<String> answered = new TreeSet<>();
        List<Long> ends = new ArrayList<>();
        group.watchValues(new SimValues() {
            @Override
            public void changed(long nowNanos, NodeId member, Entry entry, boolean alive) {}

            @Override
            public void forgotten(long nowNanos, NodeId member, Entry entry) {}

            @Override
            public void answered(long nowNanos, NodeId member, List<StateMessage.Answer> answers, boolean last) {
                answers.forEach(answer -> assertThat(answered.add(answer.member()))
                        .as("%s answers twice", answer.member())
                        .isTrue());
                if (last) {
                    ends.add(nowNanos);
                }
            }
        });
        // Many still move to a better parent.
        group.ask(17, 1, Duration.ofSeconds(2));
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(answered).as(SimGroups.rerun(simulation)).hasSize(40);
        assertThat(ends).hasSize(1);

        answered.clear();
        ends.clear();
        long begin = simulation.nowNanos();
        group.ask(17, 2, Duration.ofSeconds(5));
        for (int i = 0; i < 5; i++) {
            int index = 20 + i;
            simulation.at(begin + i * 20_000_000L, "crash " + index, () -> group.crash(index));
        }
        simulation.runFor(Duration.ofMillis(5100));
        assertThat(ends).as(SimGroups.rerun(simulation)).hasSize(1);
        assertThat(answered)
                .as(SimGroups.rerun(simulation))
                .containsAll(
                        group.alive().stream().map(node -> node.id().name()).toList());
        assertThat(ends.get(0) - begin)
                .isLessThanOrEqualTo(Duration.ofMillis(5001).toNanos());
    }

    @Test
    void aValueThatChangesAThousandTimesASecondIsTwentyMessagesForANeighbour() {
        WorkloadGroup group = grown(1, 10);
        Simulation simulation = group.simulation();
        Book book = new Book(group);
        book.put(5);
        simulation.runFor(Duration.ofSeconds(1));
        long calm = messagesWithinFiveSeconds(group);
        long now = simulation.nowNanos();
        for (int i = 0; i < 5000; i++) {
            simulation.at(now + i * 1_000_000L, "put", () -> book.put(5));
        }
        long more = messagesWithinFiveSeconds(group) - calm;
        // Nine links, five seconds.
        assertThat(more).isLessThanOrEqualTo(9 * 5 * 21);
        agree(book, simulation, Duration.ofSeconds(2), false);
    }

    private static long messagesWithinFiveSeconds(WorkloadGroup group) {
        long before = messages(group);
        group.simulation().runFor(Duration.ofSeconds(5));
        return messages(group) - before;
    }

    private static long messages(WorkloadGroup group) {
        return group.alive().stream()
                .mapToLong(node ->
                        group.simulation().metrics().linkMessagesSent(SimNames.index(node.id()), SimWire.CONTROL))
                .sum();
    }
}
