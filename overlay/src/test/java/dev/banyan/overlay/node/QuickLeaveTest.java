package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.Overlay;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A core node leaves its cluster without waiting for Pekko's periodic gossip and leader actions. */
class QuickLeaveTest {
    private static final Duration LIMIT = Duration.ofMillis(300);

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void theOthersSeeAGracefulLeaveAndStayMembers() {
        try (Nodes nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), settings -> settings)) {
            ClusterWatch watch = new ClusterWatch(nodes.node("c"));
            nodes.party("g");
            await().until(() -> Stream.of("a", "b", "c").map(nodes::node).allMatch(watch::sawUp));

            nodes.node("a").close();
            nodes.node("b").close();

            for (String name : List.of("a", "b")) {
                await().untilAsserted(() -> assertThat(watch.farewellsOf(nodes.node(name)))
                        .endsWith("MemberRemoved")
                        .doesNotContain("MemberDowned"));
            }
            assertThat(watch.farewellsOf(nodes.node("c"))).isEmpty();
        }
    }

    /** One measurement within the limit suffices, because a busy machine only adds time. */
    @Test
    @Tag("measured")
    void anIdleMemberClosesQuickly() {
        try (Nodes nodes = new Nodes(directory)) {
            nodes.start("seed", settings -> settings);
            Nodes.Party party = nodes.party("g");
            AtomicInteger attempts = new AtomicInteger();
            await().pollInSameThread().until(() -> {
                String name = "leaver-" + attempts.incrementAndGet();
                Overlay node = nodes.start(name, settings -> settings);
                party.add(name);
                return isQuick(node::close);
            });
        }
    }

    @Test
    @Tag("measured")
    void aNodeWhoseSeedsAreDownClosesQuickly() {
        List<String> seeds = List.of("127.0.0.1:" + FreePorts.next());

        await().pollInSameThread()
                .until(() -> isQuick(Overlay.start(Nodes.settings("alone").withSeeds(seeds))::close));
    }

    private static boolean isQuick(Runnable task) {
        long startNanos = System.nanoTime();
        task.run();
        return System.nanoTime() - startNanos < LIMIT.toNanos();
    }
}
