package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DownloadQueueTest {
    private final DownloadQueue queue = new DownloadQueue();

    @Test
    void aDownloadKeepsTheTurnUntilItEnds() {
        assertThat(queue.take(0, "a")).isTrue();
        queue.receiving("a");

        assertThat(queue.take(10 * DownloadQueue.TURN_NANOS, "b")).isFalse();
        assertThat(queue.leave(10 * DownloadQueue.TURN_NANOS, "a")).isTrue();
        assertThat(queue.first()).contains("b");
    }

    @Test
    void anImageThatNobodyOffersDoesNotBlockTheOthers() {
        queue.take(0, "lost");

        assertThat(queue.take(1, "b")).isFalse();
        assertThat(queue.take(DownloadQueue.TURN_NANOS, "b")).isTrue();
        assertThat(queue.take(DownloadQueue.TURN_NANOS + 1, "lost")).isFalse();
    }
}
