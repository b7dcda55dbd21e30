package dev.banyan.overlay.group.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RevocationPathsTest {
    private static final List<String> SEEDS = List.of("seed:1");

    private final List<NodeId> members = new ArrayList<>(IntStream.range(10, 60)
            .mapToObj(i -> NodeId.edge("e" + i, 1, "e" + i + ":1"))
            .toList());

    private RevocationPaths at(String self) {
        Set<String> site = members.stream()
                .map(NodeId::name)
                .filter(name -> self.startsWith("branch") && name.startsWith(self.substring(0, self.indexOf('-'))))
                .collect(Collectors.toSet());
        return new RevocationPaths(
                self,
                members,
                member -> Optional.of(member.name() + ":1").filter(address -> !address.startsWith("branch")),
                site,
                member -> member.name().endsWith("metered"));
    }

    @Test
    void twoMembersOfAGroupWithoutACoreNodeStayConnectedToTheSeeds() {
        assertThat(members)
                .filteredOn(member ->
                        at(member.name()).standbyAddresses(true, SEEDS).equals(SEEDS))
                .hasSize(2);
    }

    @Test
    void aGroupThatContainsItsSeedNeedsNoFurtherLink() {
        members.add(new NodeId("seed", 1, "seed:2"));

        assertThat(at("seed").isSentinel()).isTrue();
        assertThat(members)
                .allMatch(member ->
                        at(member.name()).standbyAddresses(true, SEEDS).isEmpty());
    }

    @Test
    void membersThatOnlyDialOutSpreadTheirLinks() {
        List<String> links = IntStream.range(0, 150)
                .boxed()
                .flatMap(i -> at("out-" + i).standbyAddresses(false, SEEDS).stream())
                .toList();

        assertThat(links)
                .hasSize(300)
                .doesNotContainAnyElementsOf(SEEDS)
                .allMatch(address -> Collections.frequency(links, address) <= 16);
    }

    @Test
    void aMemberThatKnowsOnlyItsParentAlsoUsesTheSeeds() {
        members.subList(1, members.size()).clear();

        assertThat(at("out").standbyAddresses(false, SEEDS)).containsExactly("e10:1", "seed:1");
    }

    private void add(String... names) {
        for (String name : names) {
            members.add(NodeId.edge(name, 1, name + ":1"));
        }
    }

    @Test
    void twoUnmeteredMembersOfABranchStayConnectedToDifferentPublicMembers() {
        add("branchA-1-metered", "branchA-2", "branchA-3", "branchA-4");

        assertThat(at("branchA-4").standbyAddresses(true, SEEDS)).isEmpty();
        assertThat(at("branchA-2").standbyAddresses(true, SEEDS))
                .singleElement()
                .asString()
                .startsWith("e");
        assertThat(at("branchA-3").standbyAddresses(true, SEEDS))
                .hasSize(1)
                .doesNotContainAnyElementsOf(at("branchA-2").standbyAddresses(true, SEEDS));
    }

    @Test
    void aSingleMachineBehindNatKeepsBothConnections() {
        add("branchA-1");

        assertThat(at("branchA-1").standbyAddresses(true, SEEDS)).hasSize(2);
    }

    @Test
    void theSentinelsOfTheGroupAreNeitherBehindNatNorMetered() {
        add("a-metered", "branchA-1", "branchA-2");

        assertThat(members)
                .map(NodeId::name)
                .filteredOn(name -> at(name).standbyAddresses(true, SEEDS).equals(SEEDS))
                .containsExactly("e10", "e11");
    }
}
