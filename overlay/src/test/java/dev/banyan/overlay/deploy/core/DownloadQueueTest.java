package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class DownloadQueueTest {
    private final DownloadQueue queue = new DownloadQueue();

    @Test
    void aDownloadKeepsTheTurnUntilItEnds() {
        assertThat(queue.requestTurn(0, "a")).isTrue();
        queue.downloadStarted("a");

        assertThat(queue.requestTurn(10 * DownloadQueue.TURN_NANOS, "b")).isFalse();
        assertThat(queue.leave(10 * DownloadQueue.TURN_NANOS, "a")).isTrue();
        assertThat(queue.hasTurn("b")).isTrue();
    }

    @Test
    void anImageThatNobodyOffersDoesNotBlockTheOthers() {
        queue.requestTurn(0, "lost");

        assertThat(queue.requestTurn(1, "b")).isFalse();
        assertThat(queue.requestTurn(DownloadQueue.TURN_NANOS, "b")).isTrue();
        assertThat(queue.requestTurn(DownloadQueue.TURN_NANOS + 1, "lost")).isFalse();
    }

    @Test
    void onlyRepositoriesThatShareALayerWaitForEachOther() {
        enter("model", "base", "weights");
        enter("tuned", "weights", "adapter");
        enter("fix", "app");

        assertThat(queue.head().stream().filter(queue::hasTurn)).containsExactly("model", "fix");
        queue.leave(0, "model");
        assertThat(queue.hasTurn("tuned")).isTrue();
    }

    @Test
    void theNumberOfConcurrentDownloadsIsBounded() {
        for (int i = 0; i <= DownloadQueue.TURNS_MAX; i++) {
            enter("r" + i, "layer" + i);
        }

        assertThat(queue.hasTurn("r" + DownloadQueue.TURNS_MAX)).isFalse();
        queue.leave(0, "r3");
        assertThat(queue.hasTurn("r" + DownloadQueue.TURNS_MAX)).isTrue();
    }

    private void enter(String name, String... layers) {
        queue.requestTurn(0, name);
        queue.setLayers(0, name, Set.of(layers));
    }
}
