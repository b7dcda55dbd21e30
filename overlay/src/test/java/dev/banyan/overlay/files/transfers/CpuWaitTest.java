package dev.banyan.overlay.files.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CpuWaitTest {
    private long now;
    private long waited;
    private final CpuWait wait = new CpuWait(() -> now, () -> waited);

    private boolean afterWaiting(int percent) {
        now += 100;
        waited += percent;
        return wait.wasStarved();
    }

    @Test
    void judgesEachPeriodAfterTheFirstByItself() {
        assertThat(List.of(afterWaiting(90), afterWaiting(5), afterWaiting(40), afterWaiting(10)))
                .containsExactly(false, false, true, false);
    }
}
