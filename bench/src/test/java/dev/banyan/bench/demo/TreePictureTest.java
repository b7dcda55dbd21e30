package dev.banyan.bench.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.latency.CityTable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TreePictureTest {
    private final DemoNode zurich = Worlds.node("Zurich");
    private final List<DemoNode> living =
            List.of(zurich, Worlds.node("Paris"), Worlds.node("Tokyo"), Worlds.node("Lima"), Worlds.node("New York"));
    private final ObservedTree tree =
            Worlds.tree(living, Map.of("paris", "zurich", "tokyo", "paris", "lima", "paris", "new-york", "zurich"));

    @Test
    void showsCityRoundTripToTheParentAndChildren() {
        assertThat(TreePicture.draw(tree, living, true))
                .containsExactly(
                        "Zurich       source  2 children",
                        "├─ New York  8.0 ms",
                        "└─ Paris     5.0 ms  2 children",
                        "   ├─ Lima   4.0 ms",
                        "   └─ Tokyo  5.0 ms");
    }

    @Test
    void usesAsciiWhereNothingElseCanBeShown() {
        assertThat(TreePicture.draw(tree, living, false))
                .allMatch(line -> line.chars().allMatch(c -> c < 128))
                .contains("|- New York  8.0 ms", "   `- Tokyo  5.0 ms");
    }

    @Test
    void drawsTheLineOfAnElderPastItsYounger() {
        ObservedTree other =
                Worlds.tree(living, Map.of("lima", "zurich", "tokyo", "lima", "new-york", "tokyo", "paris", "zurich"));

        assertThat(TreePicture.draw(other, living, true))
                .containsExactly(
                        "Zurich             source  2 children",
                        "├─ Lima            4.0 ms  1 child",
                        "│  └─ Tokyo        5.0 ms  1 child",
                        "│     └─ New York  8.0 ms",
                        "└─ Paris           5.0 ms");
    }

    @Test
    void namesThoseThatAreNotUnderTheSource() {
        ObservedTree torn = Worlds.tree(living, Map.of("paris", "zurich", "tokyo", "lima", "lima", "tokyo"));

        assertThat(TreePicture.draw(torn, living, true))
                .last()
                .isEqualTo("not connected to the source: Tokyo, Lima, New York");
        assertThat(torn.unattachedNodes()).extracting(DemoNode::name).containsExactly("tokyo", "lima", "new-york");
    }

    @Test
    void drawsTheTopOfALargeTreeAndCountsTheRest() {
        List<DemoNode> many = Location.choose(CityTable.builtIn(), 250, 1).stream()
                .map(location -> new DemoNode(location, null, null, null))
                .toList();
        Map<String, String> parents = new TreeMap<>();
        for (int i = 1; i < many.size(); i++) {
            parents.put(many.get(i).name(), many.get((i - 1) / 4).name());
        }

        List<String> lines = TreePicture.draw(Worlds.tree(many, parents), many, true);

        assertThat(lines)
                .hasSize(30)
                .last()
                .isEqualTo("29 of 250 nodes are shown; the farthest is 4 hops from the source");
        assertThat(lines.stream()
                        .filter(line -> line.endsWith(" below"))
                        .mapToInt(line -> Integer.parseInt(line.replaceAll(".*\\+| below", "")))
                        .sum())
                .isEqualTo(250 - 29);
    }

    @Test
    void stretchIsTheDelayAlongTheTreeOverTheDirectOne() {
        List<Double> stretches = tree.stretches();

        assertThat(stretches).hasSize(4).isSorted().contains(1.0);
        DemoNode paris = living.get(1);
        DemoNode tokyo = living.get(2);
        assertThat(stretches)
                .contains((double) (zurich.location().delayNanos(paris.location())
                                + paris.location().delayNanos(tokyo.location()))
                        / zurich.location().delayNanos(tokyo.location()));
    }
}
