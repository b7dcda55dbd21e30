package dev.banyan.overlay.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ContactSampleTest {
    private static NodeId edge(int age) {
        return NodeId.edge("e" + age, age, "host" + age + ":1");
    }

    private static List<NodeId> edges(int from, int to) {
        return IntStream.range(from, to).mapToObj(ContactSampleTest::edge).toList();
    }

    private static ContactSample sample(NodeId self, List<NodeId> members) {
        ContactSample sample = new ContactSample(self);
        members.forEach(sample::offer);
        return sample;
    }

    @Test
    void listsCoreNodesThenTheOldestThenOthersIncludingItself() {
        NodeId core = new NodeId("core", 5_000, "host:2");
        List<NodeId> members = new ArrayList<>(edges(0, 1_000));
        members.add(core);
        List<NodeId> contacts = sample(edge(500), members).contacts();
        assertThat(contacts).hasSize(32).startsWith(core).contains(edge(500)).isSortedAccordingTo(ContactSample.BY_AGE);
        assertThat(contacts.subList(1, 16)).isEqualTo(edges(0, 15));
    }

    @Test
    void doesNotDependOnTheOrderOfArrival() {
        List<NodeId> shuffled = new ArrayList<>(edges(0, 1_000));
        Collections.shuffle(shuffled, new Random(1));
        assertThat(sample(edge(3), shuffled).contacts())
                .isEqualTo(sample(edge(3), edges(0, 1_000)).contacts());
    }

    @Test
    void rarelyChangesWhenALargeGroupGrows() {
        ContactSample sample = sample(edge(3), edges(0, 1_000));
        assertThat(edges(1_000, 2_000).stream().filter(sample::offer).count()).isBetween(1L, 50L);
        assertThat(sample.members()).hasSizeLessThanOrEqualTo(48);
    }

    @Test
    void omitsMembersThatOnlyDialOut() {
        NodeId self = NodeId.outbound("self", 1);
        assertThat(sample(self, List.of(NodeId.outbound("other", 2), edge(3))).contacts())
                .containsExactly(edge(3));
    }

    @Test
    void keepsTheLaterOfTwoIncarnations() {
        NodeId earlier = NodeId.edge("x", 10, "x:1");
        NodeId later = NodeId.edge("x", 20, "x:1");
        assertThat(sample(edge(1), List.of(earlier, later, earlier)).contacts()).containsExactly(edge(1), later);
    }
}
