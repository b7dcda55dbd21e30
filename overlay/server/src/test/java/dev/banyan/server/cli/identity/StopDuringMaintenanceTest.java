package dev.banyan.server.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class StopDuringMaintenanceTest {
    @Test
    void aNodeReleasesItsStateDirectoryOnlyAfterARunningMaintenanceHasEnded(@TempDir Path root) throws IOException {
        AtomicBoolean running = new AtomicBoolean();
        Runnable slowMaintenance = () -> {
            running.set(true);
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, 3, TimeUnit.SECONDS)
                    .join();
            running.set(false);
        };
        try (TokenCluster cluster = new TokenCluster(root).init()) {
            cluster.join(cluster.token(), "web").succeeds();
            cluster.embed("web").trust().becomeIssuer(null, null, List::of, slowMaintenance);
            await().untilTrue(running);

            cluster.stop("web");

            assertThat(running).isFalse();
        }
    }
}
