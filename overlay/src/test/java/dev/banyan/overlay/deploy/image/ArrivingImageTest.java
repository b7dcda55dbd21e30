package dev.banyan.overlay.deploy.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ArrivingImageTest {
    private static final long STALL_NANOS = ArrivingImage.STALL_TIMEOUT.toNanos();

    private final AtomicLong clock = new AtomicLong();
    private final ArrivingImage image = new ArrivingImage(100, clock::get);

    @Test
    void pullsWaitForAsLongAsAnyChunksArrive() {
        for (int chunk = 0; chunk < 3; chunk++) {
            clock.addAndGet(STALL_NANOS - 1);
            assertThat(image.isStarting()).isTrue();
            image.onProgress();
        }
    }

    @Test
    void pullsAvoidAStalledDownloadOnlyUntilItContinues() {
        clock.addAndGet(STALL_NANOS);
        assertThat(image.isStarting()).isFalse();

        image.onProgress();
        assertThat(image.isStarting()).isTrue();
    }

    @Test
    void pullsDoNotWaitForADownloadThatHasEnded() {
        image.end();
        image.onProgress();

        assertThat(image.isStarting()).isFalse();
    }
}
