package dev.banyan.bench.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.sim.SimNames;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.narada.MeshView;
import dev.banyan.tree.narada.NaradaSettings;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MeshInvariantsTest {
    private final NaradaSettings settings =
            NaradaSettings.from(Section.at(ConfigFactory.defaultReference(), "banyan.tree.narada"));
    private final MeshInvariants invariants = new MeshInvariants(settings);

    private static NodeId node(int index) {
        return SimNames.id(index, 1);
    }

    private static MeshView member(int self, int... neighbours) {
        return new MeshView(
                node(self),
                IntStream.of(neighbours).mapToObj(MeshInvariantsTest::node).toList(),
                Map.of(),
                Map.of());
    }

    private static List<MeshView> star(int leaves) {
        return Stream.concat(
                        Stream.of(member(0, IntStream.rangeClosed(1, leaves).toArray())),
                        IntStream.rangeClosed(1, leaves).mapToObj(leaf -> member(leaf, 0)))
                .toList();
    }

    @Test
    void aMeshInOnePartIsRight() {
        assertThat(invariants.check(List.of(member(0, 1), member(1, 0, 2), member(2, 1))))
                .isEmpty();
    }

    @Test
    void aMeshMustNotBeInParts() {
        assertThat(invariants.check(List.of(member(0, 1), member(1, 0), member(2, 3), member(3, 2))))
                .containsExactly("no path from n0#1 to n2#1", "no path from n0#1 to n3#1");
    }

    @Test
    void neighboursAgree() {
        assertThat(invariants.check(List.of(member(0, 1), member(1, 0, 2), member(2, 1, 0))))
                .containsExactly("n2#1 lists n0#1 as a neighbour, but not vice versa");
    }

    @Test
    void nobodyHasMoreLinksThanItMay() {
        assertThat(invariants.check(star(NaradaSettings.MAX_DEGREE))).isEmpty();
        MeshInvariants fresh = new MeshInvariants(settings);
        assertThat(fresh.check(star(NaradaSettings.MAX_DEGREE + 1)))
                .containsExactly("n0#1 has more than " + NaradaSettings.MAX_DEGREE + " links");
    }

    @Test
    void theDeadHaveNoLinks() {
        assertThat(invariants.check(List.of(member(0, 1, 2), member(1, 0))))
                .containsExactly("n0#1 has a link to the dead member n2#1");
    }

    @Test
    void whatHeldInBetweenIsForgiven() {
        List<MeshView> parted = List.of(member(0), member(1));
        assertThat(invariants.check(parted)).isNotEmpty();
        assertThat(invariants.check(List.of(member(0, 1), member(1, 0)))).isEmpty();
        assertThat(invariants.check(parted)).isEmpty();
    }
}
