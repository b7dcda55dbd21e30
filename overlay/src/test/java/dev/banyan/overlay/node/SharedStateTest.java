package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/** Values and questions between real nodes. With {@code -Dbanyan.nodes=100} it also says how long they take, and holds that against bounds. */
@Tag("long")
class SharedStateTest {
    private static final int MEASURED = Integer.getInteger("banyan.nodes", 0);
    private static final int ROUNDS = 20;
    private static final int MANY = 1000;

    @TempDir
    Path directory;

    private static StateTable<Integer> table(Group group) {
        return group.state("load", TopicCodec.json(Integer.class));
    }

    /** One after the other: a hundred that join at once probe each other over more sockets than a process may have. */
    private static Nodes.Party grow(Nodes nodes, List<String> names, UnaryOperator<OverlaySettings> with) {
        UnaryOperator<OverlaySettings> crowded =
                settings -> with.apply(MEASURED > 0 ? gossipingRarely(settings) : settings);
        nodes.start(names.get(0), crowded);
        Nodes.Party party = nodes.party("g");
        for (String name : names.subList(1, names.size())) {
            nodes.start(name, crowded);
            party.add(name);
        }
        party.awaitTreeOf(names.size());
        return party;
    }

    /** The gossip of a hundred members of a Pekko cluster takes more than two processors. Values and questions do not travel by it. */
    private static OverlaySettings gossipingRarely(OverlaySettings settings) {
        String listing = "banyan.pekko.cluster.typed.receptionist.distributed-data";
        return settings.with("banyan.pekko.cluster.gossip-interval", "20s")
                .with(listing + ".gossip-interval", "20s")
                .with(listing + ".delta-crdt.enabled", false);
    }

    @Test
    void whoHearsThatAValueIsWrittenMayWaitForAnother() throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.startAll(List.of("a"), settings -> settings);
            StateTable<Integer> table = table(nodes.party("g").at("a"));
            List<CompletableFuture<Done>> written = IntStream.range(0, 100)
                    .mapToObj(i -> table.put(i)
                            .thenApply(
                                    done -> table.put(-i).toCompletableFuture().join())
                            .toCompletableFuture())
                    .toList();
            assertThat(written).allSatisfy(stage -> assertThat(stage).succeedsWithin(SOON));
        }
    }

    @Test
    void bothSidesOfAHealedPartitionKnowWhatTheOtherWroteMeanwhile(TestReporter reporter) throws Exception {
        FaultInjector network = new FaultInjector();
        List<String> names = IntStream.range(0, Math.max(4, MEASURED))
                .mapToObj(i -> (i % 2 == 0 ? "east-" : "west-") + i)
                .toList();
        BiPredicate<String, String> separated = (one, other) -> one.startsWith("east-") != other.startsWith("east-");
        try (Nodes nodes = new Nodes(directory, network::start)) {
            Nodes.Party party = grow(nodes, names, SharedStateTest::noticingSilence);
            Map<String, StateTable<Integer>> tables =
                    names.stream().collect(Collectors.toMap(name -> name, name -> table(party.at(name))));
            tables.values().forEach(table -> table.put(1));
            awaitEverywhere(tables, (reader, seen) -> seen.alive());

            network.partition(separated);
            tables.values().forEach(table -> table.put(2));
            awaitEverywhere(
                    tables,
                    (reader, seen) -> separated.test(reader, seen.member())
                            ? seen.value() == 1 && !seen.alive()
                            : seen.value() == 2 && seen.alive());

            long begin = System.nanoTime();
            network.heal();
            awaitEverywhere(tables, (reader, seen) -> seen.value() == 2 && seen.alive());
            long healedMillis = (System.nanoTime() - begin) / 1_000_000;
            if (MEASURED > 0) {
                reporter.publishEntry("all agree after a partition within", healedMillis + " ms");
                assertThat(healedMillis).isLessThanOrEqualTo(10_000);
            }
        }
    }

    /** The times that nodes have outside tests. Values of the other side stay as long as the test waits. */
    private static OverlaySettings noticingSilence(OverlaySettings settings) {
        return settings.with("banyan.link.liveness.suspect-after", "1s")
                .with("banyan.link.liveness.dead-after", "3s")
                .with("banyan.link.handshake-timeout", "5s")
                .with("banyan.tree.attach.beacon-timeout", "1s")
                .with("banyan.membership.down-after", SOON)
                .with("banyan.state.grace", SOON);
    }

    /** Waits until each member has a value of each member that is as expected. */
    private static void awaitEverywhere(
            Map<String, StateTable<Integer>> tables, BiPredicate<String, MemberValue<Integer>> expected) {
        await().until(() -> tables.entrySet().stream()
                .allMatch(at -> at.getValue().all().stream()
                                .filter(seen -> expected.test(at.getKey(), seen))
                                .count()
                        == tables.size()));
    }

    @Test
    void allKnowWhatOneWritesAndAnswerWhatOneAsks(TestReporter reporter) throws Exception {
        List<String> names =
                IntStream.range(0, Math.max(4, MEASURED)).mapToObj(i -> "n" + i).toList();
        try (Nodes nodes = new Nodes(directory)) {
            Nodes.Party party = grow(nodes, names, settings -> settings);
            List<StateTable<Integer>> tables =
                    names.stream().map(name -> table(party.at(name))).toList();
            List<Long> tookMillis = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                int value = round;
                String writer = names.get(round % names.size());
                long begin = System.nanoTime();
                tables.get(round % names.size()).put(value);
                await().pollInterval(Duration.ofMillis(1))
                        .until(() -> tables.stream()
                                .allMatch(table -> table.get(writer)
                                        .filter(now -> now.value() == value && now.alive())
                                        .isPresent()));
                tookMillis.add((System.nanoTime() - begin) / 1_000_000);
            }

            List<Questions<String, String>> questions = names.stream()
                    .map(name -> party.at(name).questions("echo", TopicCodec.text(), TopicCodec.text()))
                    .toList();
            for (Questions<String, String> answering : questions.subList(1, questions.size())) {
                answering.answer(text -> text + "!");
            }
            long begin = System.nanoTime();
            GatheredAnswers<String> answers =
                    questions.get(2).ask("here", SOON).toCompletableFuture().join();
            long askedMillis = (System.nanoTime() - begin) / 1_000_000;
            assertThat(answers.byMember()).hasSize(names.size() - 1).containsEntry("n1", "here!");
            assertThat(answers.without()).containsExactly("n0");
            assertThat(answers.silent()).isEmpty();

            Group writer = party.at("n1");
            for (int i = 0; i < MANY; i++) {
                writer.state("table-" + i, TopicCodec.text()).put("value " + i);
            }
            nodes.start("late", settings -> settings);
            party.add("late");
            begin = System.nanoTime();
            Group late = party.at("late");
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> table(late).all().size() == Math.min(ROUNDS, names.size())
                            && IntStream.range(0, MANY)
                                    .allMatch(i -> late.state("table-" + i, TopicCodec.text())
                                            .get("n1")
                                            .isPresent()));
            long lateMillis = (System.nanoTime() - begin) / 1_000_000;
            if (MEASURED > 0) {
                tookMillis.sort(null);
                long median = tookMillis.get(ROUNDS / 2);
                long worst = tookMillis.get(ROUNDS - 1);
                reporter.publishEntry(
                        "a value is at all nodes after (median, worst)", median + " ms, " + worst + " ms");
                reporter.publishEntry("all have answered after", askedMillis + " ms");
                reporter.publishEntry("a node that joins has 1,000 values after its place by", lateMillis + " ms");
                assertThat(median).isLessThanOrEqualTo(500);
                assertThat(worst).isLessThanOrEqualTo(2000);
                assertThat(askedMillis).isLessThanOrEqualTo(1000);
                assertThat(lateMillis).isLessThanOrEqualTo(2000);
            }
        }
    }
}
