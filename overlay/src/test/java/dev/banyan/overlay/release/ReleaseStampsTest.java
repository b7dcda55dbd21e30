package dev.banyan.overlay.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.state.QueryService;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ReleaseStampsTest {
    private final ReleaseStamps stamps = new ReleaseStamps(new QueryService(1000, null), name -> 0);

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
        stamps.knowsOffers(true);

        assertThat(reading.get()).isGreaterThan(ahead);
    }
}
