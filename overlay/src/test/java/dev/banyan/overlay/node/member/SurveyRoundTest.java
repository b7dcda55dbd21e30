package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SurveyRoundTest {
    private final Map<String, CompletableFuture<String>> asked = new LinkedHashMap<>();

    private SurveyRound<String> round(List<String> expected, List<String> core) {
        return new SurveyRound<>(
                expected,
                core.stream().map(name -> new NodeId(name, 1, name + ":1")).toList(),
                member -> asked.computeIfAbsent(member.name(), name -> new CompletableFuture<>()));
    }

    @Test
    void nobodyIsAskedDirectlyIfTheTreeReachesAll() {
        SurveyRound<String> round = round(List.of("a", "b"), List.of("a", "b"));
        List.of("a", "b", "newcomer").forEach(name -> round.responded(name, "tree"));
        round.treeQueryEnded();

        assertThat(asked).isEmpty();
        assertThat(round.result()).isDone();
        assertThat(round.result().join().responses()).containsOnlyKeys("a", "b", "newcomer");
    }

    @Test
    void aMemberThatDoesNotKnowTheQueryIsAskedDirectly() {
        SurveyRound<String> round = round(List.of("a", "old"), List.of("a", "old"));
        round.responded("a", "tree");
        round.declined("old");
        round.treeQueryEnded();
        assertThat(round.result()).isNotDone();

        asked.get("old").complete("direct");

        assertThat(round.result()).isDone();
        assertThat(round.result().join().responses()).isEqualTo(Map.of("a", "tree", "old", "direct"));
    }

    @Test
    void aDetachedCoreNodeIsAskedDirectlyAndADetachedEdgeIsSilent() {
        SurveyRound<String> round = round(List.of("a", "core", "edge"), List.of("a", "core"));
        round.responded("a", "tree");
        round.askMissing();
        assertThat(asked).containsOnlyKeys("core");

        asked.get("core").complete("direct");
        round.end();

        assertThat(round.result().join().responses()).containsOnlyKeys("a", "core");
        assertThat(round.result().join().silent()).containsExactly("edge");
    }

    @Test
    void directRequestsAreBounded() {
        List<String> names = IntStream.range(100, 200).mapToObj(i -> "n" + i).toList();
        SurveyRound<String> round = round(names, names);
        round.askMissing();
        assertThat(asked).hasSize(SurveyRound.IN_FLIGHT_MAX);

        names.forEach(name -> asked.get(name).complete("direct"));

        assertThat(round.result()).isDone();
        assertThat(round.result().join().responses()).hasSize(100);
    }
}
