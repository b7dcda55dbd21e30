package dev.banyan.overlay.topic.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.status.DurableReport;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeasuredLagsTest {
    @Test
    void lagsAreMeasuredOnlyOnRequestAndNotMoreOftenThanThePauseAllows(@TempDir Path directory) throws Exception {
        try (StoreRig rig = new StoreRig(directory)) {
            DurableNames names = new DurableNames(rig.context.host, Runnable::run);
            names.positions().put("billing", new ReadPosition("orders.eu", StoreMessage.ANY_TIME, Map.of()));
            AtomicLong measurements = new AtomicLong();
            MeasuredLags lags = new MeasuredLags(
                    rig.context.host,
                    names,
                    (name, position) -> CompletableFuture.completedFuture(new DurableReport.DurableSubscriber(
                            name, "self", "orders.eu", false, measurements.incrementAndGet(), true)));
            for (int scrape = 0; scrape < 3; scrape++) {
                lags.pruneAndMeasureIfDue();
                rig.run();
            }
            rig.pass(MeasuredLags.PAUSE);
            assertThat(lags.latest()).isEqualTo(Map.of("billing", 1L));

            lags.pruneAndMeasureIfDue();
            rig.run();
            assertThat(lags.latest()).isEqualTo(Map.of("billing", 2L));

            names.positions().clear();
            lags.pruneAndMeasureIfDue();
            assertThat(lags.latest()).isEmpty();
        }
    }
}
