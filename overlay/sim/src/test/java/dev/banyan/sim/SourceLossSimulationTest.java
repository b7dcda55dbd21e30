package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The source crashes at the first moment at which the recipients together hold every chunk. */
@Tag("long")
class SourceLossSimulationTest {
    private static final int MEMBERS = 9;
    private static final int CHUNKS = 160;
    private static final int CHUNK_BYTES = 16 << 10;

    static LongStream seeds() {
        return SimGroups.seeds(40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allMembersFinish(long seed) {
        new Scenario(seed, 1, "").send(MEMBERS - 1).crashSource().finish();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void selectedRecipientsFinishInAnySites(long seed) {
        new Scenario(seed, 1 + Math.floorMod(seed, 3), "")
                .send(2 + Math.floorMod(seed, 4))
                .crashSource()
                .finish();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void recipientsThatRestartEmptyFinishFromTheLastHolder(long seed) {
        Scenario run = new Scenario(seed, 1, "").send(4).crashSource();
        run.finish();

        for (int member : run.recipients.subList(1, 4)) {
            run.sim.group.crash(member);
            run.sim.simulation.runFor(Duration.ofSeconds(5));
            run.sim.group.join(member, 0);
        }

        run.finish();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theyFinishAlthoughItTakesLongerThanOrphanKeep(long seed) {
        Scenario run = new Scenario(seed, 1, "banyan.bulk { orphan-keep = 8s, keep = 0s }");
        run.others.forEach(member -> run.sim.simulation.limitUplink(member, 400_000));
        int late = run.send(4).recipients.get(0);
        run.sim.group.crash(late);
        run.crashSource();
        run.sim.group.join(late, 0);

        assertThat(run.finish()).isGreaterThan(Duration.ofSeconds(8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theTransferEndsWithoutSuccessIfChunksAreLost(long seed) {
        Scenario run = new Scenario(seed, 1, "banyan.bulk { orphan-keep = 8s, keep = 0s }")
                .send(4)
                .crashSourceAt(10);

        run.await(transfer -> transfer.core().isOver());

        assertThat(run.transfers()).noneMatch(SourceLossSimulationTest::isVerified);
    }

    private static boolean isVerified(SimTransfer transfer) {
        return transfer.core().memberState() instanceof MemberState.Verified;
    }

    private static final class Scenario {
        final SitedGroup sim;
        final List<Integer> others =
                new ArrayList<>(IntStream.range(0, MEMBERS).boxed().toList());
        final int source;
        final TransferId id;
        List<Integer> recipients = List.of();

        /** With an even seed, the source is the root. */
        Scenario(long seed, int regions, String settings) {
            sim = new SitedGroup(seed, regions, 1, MEMBERS, settings).formed();
            source = others.remove(/* index */ seed % 2 == 0 ? 0 : sim.random.nextInt(1, MEMBERS));
            id = sim.node(source).transfers().nextId();
            Collections.shuffle(others, new Random(seed));
            sim.simulation.limitUplink(source, 20_000_000);
            others.forEach(member -> sim.simulation.limitUplink(member, sim.random.nextLong(1_000_000, 10_000_000)));
        }

        Scenario send(int count) {
            recipients = others.subList(0, count);
            List<String> names = recipients.stream()
                    .map(member -> sim.node(member).id().name())
                    .toList();
            RecipientSet to = new RecipientSet(count == others.size() ? List.of() : names);
            sim.group.send(source, (long) CHUNKS * CHUNK_BYTES, CHUNK_BYTES, Math.min(count, 4), to);
            return this;
        }

        Scenario crashSource() {
            return crashSourceAt(CHUNKS);
        }

        Scenario crashSourceAt(int chunks) {
            BitSet held = new BitSet();
            sim.simulation.runUntil(
                    () -> {
                        transfers()
                                .forEach(transfer ->
                                        held.or(transfer.verifiedChunks().toBitSet()));
                        return held.cardinality() >= chunks;
                    },
                    sim.simulation.nowNanos() + Duration.ofMinutes(2).toNanos());
            sim.group.crash(source);
            return this;
        }

        Stream<SimTransfer> transfers() {
            return recipients.stream()
                    .flatMap(member -> sim.group.node(member).stream())
                    .flatMap(node -> node.transfers().transfer(id).stream());
        }

        /** Waits until every recipient has the file, and returns how long that took. */
        Duration finish() {
            long beganNanos = sim.simulation.nowNanos();
            await(SourceLossSimulationTest::isVerified);
            return Duration.ofNanos(sim.simulation.nowNanos() - beganNanos);
        }

        void await(Predicate<SimTransfer> condition) {
            sim.simulation.runUntil(
                    () -> transfers().filter(condition).count() == recipients.size(),
                    sim.simulation.nowNanos() + Duration.ofMinutes(3).toNanos());
            assertThat(transfers().filter(condition))
                    .as(
                            "%s: %s",
                            SimGroups.rerun(sim.simulation, SourceLossSimulationTest.class),
                            transfers()
                                    .map(transfer -> transfer.core().memberState())
                                    .toList())
                    .hasSameSizeAs(recipients);
        }
    }
}
