package dev.banyan.bench.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayoutTest {
    private static Layout layout(int nodes, int perJvm) {
        return Layout.of(new FleetOptions.Nodes(nodes, 3, true, perJvm, false), false);
    }

    @Test
    void aThousandNodesRunInFourJvmsBesideThatOfTheCore() {
        Layout layout = layout(1000, 250);

        assertThat(layout.jvms()).extracting(jvm -> jvm.nodes().size()).containsExactly(3, 250, 249, 249, 249);
        assertThat(Layout.nodesOf(layout.onSide(1))).hasSize(499);
    }

    @ParameterizedTest
    @CsvSource({"500, 250", "9, 4", "6, 2"})
    void theHalfThatIsKilledHasNeitherTheSourceNorAStore(int nodes, int half) {
        Layout layout = Layout.of(new FleetOptions.Nodes(nodes, 3, true, 250, false), true);

        assertThat(Layout.nodesOf(layout.killedHalf()))
                .hasSize(half)
                .doesNotContain(layout.source())
                .doesNotContainAnyElementsOf(layout.stores());
    }

    @ParameterizedTest
    @CsvSource({"6, 250, 2", "48, 1, 12", "250, 250, 63", "1000, 100, 250", "1001, 7, 251"})
    void theQuarterThatIsKilledHasTheRootButNotTheSource(int nodes, int perJvm, int quarter) {
        Layout layout = layout(nodes, perJvm);

        assertThat(Layout.nodesOf(layout.jvms())).hasSize(nodes).doesNotHaveDuplicates();
        assertThat(layout.jvms()).allSatisfy(jvm -> assertThat(jvm.nodes()).hasSizeBetween(1, perJvm));
        assertThat(Layout.nodesOf(layout.of(Layout.Kind.QUARTER)))
                .hasSize(quarter)
                .contains(layout.preferredRoot())
                .doesNotContain(layout.source());
    }
}
