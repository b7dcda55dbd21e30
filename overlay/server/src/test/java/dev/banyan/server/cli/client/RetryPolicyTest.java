package dev.banyan.server.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> notes = new ArrayList<>();
    private final RetryPolicy policy = new RetryPolicy(nanos::get, time -> nanos.addAndGet(time.toNanos()), notes::add);

    private long secondsWhile(BooleanSupplier retries) {
        long start = nanos.get();
        for (int attempt = 0; retries.getAsBoolean(); attempt++) {
            assertThat(attempt).isLessThan(1000);
        }
        return Duration.ofNanos(nanos.get() - start).toSeconds();
    }

    @Test
    void aNodeThatHasNeverRespondedIsGivenUpSoon() {
        assertThat(secondsWhile(() -> policy.awaitRecovery("down"))).isEqualTo(30);
        assertThat(notes).singleElement().asString().startsWith("down; retrying for up to 30");
    }

    @Test
    void aNodeThatHasRespondedMayReboot() {
        policy.recordResponse();
        assertThat(secondsWhile(() -> policy.awaitRecovery("down"))).isEqualTo(300);
    }

    @Test
    void theTimeoutShortensTheWaitForAnOutage() {
        policy.recordResponse();
        policy.setTimeLimit(Duration.ofSeconds(10));
        assertThat(secondsWhile(() -> policy.awaitRecovery("down"))).isEqualTo(10);
    }

    @Test
    void theTimeoutShortensTheWaitForASilentNode() {
        policy.setTimeLimit(Duration.ofMinutes(30));
        assertThat(policy.readTimeout()).hasSeconds(60);
        policy.setTimeLimit(Duration.ofSeconds(20));
        assertThat(policy.readTimeout()).hasSeconds(20);
        policy.setTimeLimit(Duration.ofSeconds(1));
        assertThat(policy.readTimeout()).hasSeconds(15);
    }

    @Test
    void anUnknownRolloutIsAwaitedOnlyAfterAnOutage() {
        policy.recordResponse();
        assertThat(policy.awaitRejoin()).isFalse();
        policy.awaitRecovery("down");
        policy.recordResponse();
        assertThat(secondsWhile(policy::awaitRejoin)).isEqualTo(60);
    }

    @Test
    void theAwaitedRolloutIsNamedOnceAndTheTimeoutEndsTheWait() {
        policy.setTimeLimit(Duration.ofSeconds(6));
        for (int i = 0; i < 3; i++) {
            policy.pauseAtBusyNode("shop is busy");
        }

        assertThatThrownBy(() -> policy.pauseAtBusyNode("shop is busy")).hasMessageContaining("nothing was changed");
        assertThat(notes).containsExactly("shop is busy; waiting");
        assertThat(policy.remaining()).contains(Duration.ZERO);
    }

    @Test
    void theUploadAndTheQueueShareTheTimeout() {
        policy.setTimeLimit(Duration.ofSeconds(10));
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        policy.startClock();
        nanos.addAndGet(Duration.ofSeconds(5).toNanos());
        policy.pauseAtBusyNode("shop is busy");

        assertThat(policy.remaining()).contains(Duration.ofSeconds(3));
    }
}
