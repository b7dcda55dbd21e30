package dev.banyan.overlay.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RejoinBackoffTest {
    private final RejoinBackoff wait = new RejoinBackoff();

    private List<Long> seconds(int count) {
        return Stream.generate(wait::next).limit(count).map(Duration::toSeconds).toList();
    }

    @Test
    void doublesUpToAMinute() {
        assertThat(seconds(9)).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 60L);
    }

    @Test
    void beginsAnewAfterAGroupThatWorked() {
        seconds(3);
        wait.reset();
        assertThat(seconds(2)).containsExactly(1L, 2L);
    }
}
