package dev.banyan.bench.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void aConcurrentRunGetsNoneOfThePortsOfNodesThatAreDown() {
        try (Ports first = new Ports();
                Ports second = new Ports()) {
            List<Integer> taken = Stream.generate(first::take).limit(300).toList();

            assertThat(taken).doesNotHaveDuplicates().allMatch(port -> port < 32_768);
            assertThat(Stream.generate(second::take).limit(300)).doesNotContainAnyElementsOf(taken);
        }
    }
}
