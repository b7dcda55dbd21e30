package dev.banyan.overlay.files.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.QuerySignatures;
import dev.banyan.overlay.files.release.receive.StoredClock;
import dev.banyan.overlay.net.security.MessageSignatures;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleaseStampsTest {
    private final ReleaseStamps stamps = start(Optional.empty());

    private static ReleaseStamps start(Optional<Path> state) {
        return new ReleaseStamps(
                new QueryService(1000, null, new QuerySignatures(MessageSignatures.none(), "", "")),
                name -> 0,
                new StoredClock(state, Runnable::run, InstantSource.system()));
    }

    @Test
    void aSendAfterARestartFollowsOneThatWasAnnouncedBefore(@TempDir Path state) {
        long ahead = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
        start(Optional.of(state)).observe(ahead);

        assertThat(start(Optional.of(state)).nextForFile(true)).isGreaterThan(ahead);
    }

    @Test
    void aSendAfterARestartFollowsTheOwnSendsBefore(@TempDir Path state) {
        ReleaseStamps before = start(Optional.of(state));
        before.observe(System.currentTimeMillis() + Duration.ofDays(1).toMillis());
        long last = 0;
        for (int send = 0; send < 1000; send++) {
            last = before.nextForFile(true);
        }

        assertThat(start(Optional.of(state)).nextForFile(true)).isGreaterThan(last);
    }

    @Test
    void aNodeWithoutNeighboursOrdersItsFilesByItsWallClock() {
        long before = System.currentTimeMillis();

        assertThat(stamps.nextForFile(true)).isGreaterThanOrEqualTo(before);
    }

    @Test
    void aNodeThatIsAttachingOrdersItsFileAfterThoseOnOffer() throws Exception {
        long ahead = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
        FutureTask<Long> reading = new FutureTask<>(() -> stamps.nextForFile(false));
        Thread sender = new Thread(reading);
        sender.start();
        await().until(() -> sender.getState() == Thread.State.WAITING || reading.isDone());

        stamps.observe(ahead);
        stamps.setOffersKnown(true);

        assertThat(reading.get()).isGreaterThan(ahead);
    }
}
