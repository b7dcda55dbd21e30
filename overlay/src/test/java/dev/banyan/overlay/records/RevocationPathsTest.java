package dev.banyan.overlay.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RevocationPathsTest {
    private static final List<String> SEEDS = List.of("seed:1");

    private final List<NodeId> members = new ArrayList<>(IntStream.range(10, 60)
            .mapToObj(i -> NodeId.edge("e" + i, 1, "e" + i + ":1"))
            .toList());

    private RevocationPaths at(String self) {
        return new RevocationPaths(self, members, member -> Optional.of(member.name() + ":1"));
    }

    @Test
    void twoMembersOfAGroupWithoutACoreNodeStayConnectedToTheSeeds() {
        assertThat(members)
                .filteredOn(member -> at(member.name()).standby(true, SEEDS).equals(SEEDS))
                .hasSize(2);
    }

    @Test
    void aGroupThatContainsItsSeedNeedsNoFurtherLink() {
        members.add(new NodeId("seed", 1, "seed:2"));

        assertThat(at("seed").isSentinel()).isTrue();
        assertThat(members)
                .allMatch(member -> at(member.name()).standby(true, SEEDS).isEmpty());
    }

    @Test
    void membersThatOnlyDialOutSpreadTheirLinks() {
        List<String> links = IntStream.range(0, 150)
                .boxed()
                .flatMap(i -> at("out-" + i).standby(false, SEEDS).stream())
                .toList();

        assertThat(links)
                .hasSize(300)
                .doesNotContainAnyElementsOf(SEEDS)
                .allMatch(address -> Collections.frequency(links, address) <= 16);
    }

    @Test
    void aMemberThatKnowsOnlyItsParentAlsoUsesTheSeeds() {
        members.subList(1, members.size()).clear();

        assertThat(at("out").standby(false, SEEDS)).containsExactly("e10:1", "seed:1");
    }
}
