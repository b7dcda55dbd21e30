package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a node that comes to a group learns of its members. */
@Tag("long")
class IntroductionTest {
    private static final String LISTING = "banyan.pekko.cluster.typed.receptionist.distributed-data.";

    @Test
    void aMemberOfTheClusterNamesThoseOfTheGroupBeforeTheListingComes(@TempDir Path directory) {
        try (Nodes nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b", "c"),
                        s -> s.with(LISTING + "gossip-interval", "1h").with(LISTING + "delta-crdt.enabled", false))) {
            assertThatCode(() -> nodes.party("g")).as("all in one tree").doesNotThrowAnyException();
        }
    }
}
