package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.SendOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On two processors, one blocking task of the application occupies the whole common pool. */
@Tag("long")
class BlockedCommonPoolTest {
    @TempDir
    Path directory;

    @Test
    void nodesWorkWhileTheApplicationBlocksTheCommonPool() throws Exception {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch blocked = new CountDownLatch(threads);
        Semaphore release = new Semaphore(0);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                blocked.countDown();
                release.acquireUninterruptibly();
            });
        }
        try (Nodes nodes = new Nodes(directory)) {
            blocked.await();
            List.of("a", "b").forEach(name -> nodes.start(name, settings -> settings));
            Group group = nodes.party("g").receiveEverywhere().at("a");

            var sending = group.send("piped", Source.single(ByteString.fromString("x")), SendOptions.defaults());

            Nodes.assertVerified(Await.result(sending, SOON), "b");
            assertThat(Await.result(group.survey(), SOON).members()).hasSize(2);
        } finally {
            release.release(threads);
        }
    }
}
