package dev.banyan.overlay.files.fetch;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.files.fetch.origin.OriginContent;
import dev.banyan.overlay.files.transfers.TransferWiring;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests whether this node can download some content fast enough to take it over from a slow member. */
final class OriginProbe {
    private static final Logger LOG = LoggerFactory.getLogger(OriginProbe.class);

    private static final Duration DURATION = Duration.ofSeconds(1);
    private static final int BUFFER_BYTES = 64 * 1024;

    private OriginProbe() {}

    /** Starts the probe, and on success accepts the offered lease. Call on the group's event loop; does not block. */
    static void start(
            CoordinatorEffect.FetchOrigin offer,
            OriginContent content,
            FetchResources resources,
            TransferWiring wiring) {
        // A rate-limited node does not take over: its limit covers only links between members, not the origin.
        if (wiring.group().host().links().downLimitBitsPerSecond() > 0) {
            return;
        }
        String name = content.request().name();
        resources.downloadPool().offer(() -> {
            try (InputStream body = resources.origin().open(content, 0)) {
                if (deliversInTime(body, offer.probeBytes(), wiring)) {
                    LOG.info("taking over the download of {} from a slower member", name);
                    wiring.tellCoordinatorLater(
                            (coordinator, now) -> coordinator.acceptLeaseOffer(now, offer.key(), offer.grant()));
                }
            } catch (IOException e) {
                LOG.debug("not taking over the download of {}", name, e);
            }
        });
    }

    /** Whether that many bytes arrive within {@link #DURATION}. The wait for the response headers is a one-time cost, and is excluded. */
    private static boolean deliversInTime(InputStream body, long bytes, TransferWiring wiring) throws IOException {
        long deadlineNanos = wiring.nowNanos() + DURATION.toNanos();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (long remaining = bytes; remaining > 0; ) {
            int count = body.read(buffer);
            if (count < 0 || wiring.nowNanos() - deadlineNanos > 0) {
                return false;
            }
            remaining -= count;
        }
        return true;
    }
}
