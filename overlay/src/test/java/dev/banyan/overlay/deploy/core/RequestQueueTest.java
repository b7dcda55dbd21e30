package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
    private static final long LEASE = RequestQueue.LEASE.toNanos();

    private final RequestQueue queue = new RequestQueue();

    @Test
    void aCancelledJobLosesItsPlaceAndAPollingOneKeepsIt() {
        queue.poll(0, "cancelled", true);
        queue.poll(0, "polling", true);
        assertThat(queue.poll(LEASE, "polling", true)).isEqualTo(1);

        assertThat(queue.poll(LEASE + 1, "late", false)).isEqualTo(1);
        assertThat(queue.poll(LEASE + 1, "polling", false)).isZero();
    }

    @Test
    void anExecutingRequestStaysFirstUntilItEnds() {
        queue.poll(0, "large", false);
        assertThat(queue.poll(10 * LEASE, "small", false)).isEqualTo(1);

        queue.remove("large");
        assertThat(queue.poll(10 * LEASE, "small", false)).isZero();
    }

    @Test
    void aFullQueueRefusesOnlyNewRequests() {
        IntStream.range(0, RequestQueue.SIZE_MAX).forEach(index -> queue.poll(0, "job-" + index, true));

        assertThatThrownBy(() -> queue.poll(0, "another", true)).isInstanceOf(CommandRefusedException.class);
        assertThat(queue.poll(0, "job-7", true)).isEqualTo(7);
    }
}
