package dev.banyan.dist.processes;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of processes that splits because its parts are frozen in turn. */
@Tag("extended")
class SplitClusterTest {
    /** Each side takes the other for dead, and the lone node founds a cluster of its own, before they see each other again. */
    @Test
    void twoPartsThatGaveEachOtherUpFindEachOtherAgain(@TempDir Path own) throws Exception {
        try (ProcessFleet four = new ProcessFleet(own, 4, """
                membership { down-after = 4s, found-after = 4s, hail-every = 3s }
                """).startAll()) {
            NodeProcess lone = four.all().get(3);
            List<NodeProcess> others = four.without(lone);
            lone.signal("STOP");
            await("the others have removed it").until(() -> others.get(0).members() == 3);
            for (NodeProcess other : others) {
                other.signal("STOP");
            }
            lone.signal("CONT");
            await("it has founded a cluster of its own")
                    .ignoreExceptions()
                    .until(() -> lone.isMember() && lone.members() == 1);
            for (NodeProcess other : others) {
                other.signal("CONT");
            }
            for (NodeProcess node : four.all()) {
                await(node.name + " knows all four again")
                        .ignoreExceptions()
                        .until(() -> node.isMember() && node.members() == 4);
                node.awaitTreeOf(4);
            }
        }
    }
}
