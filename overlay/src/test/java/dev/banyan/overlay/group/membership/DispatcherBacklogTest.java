package dev.banyan.overlay.group.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DispatcherBacklogTest {
    private static final long SECOND = 1_000_000_000L;

    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final DispatcherBacklog backlog = new DispatcherBacklog(queue::add);

    /** Checks once a second for a minute, and returns the seconds with a backlog. The dispatcher runs from the given second on. */
    private List<Integer> backlogIfBlockedUntil(int resumeSecond) {
        return IntStream.range(0, 60)
                .filter(second -> {
                    boolean isBehind = backlog.probe(second * SECOND);
                    assertThat(queue).hasSize(1);
                    if (second >= resumeSecond) {
                        queue.remove().run();
                    }
                    return isBehind;
                })
                .boxed()
                .toList();
    }

    @Test
    void aShortDelayIsNoBacklog() {
        assertThat(backlogIfBlockedUntil(1)).isEmpty();
    }

    @Test
    void aBacklogEndsTwentySecondsAfterTheDispatcherHasCaughtUp() {
        assertThat(backlogIfBlockedUntil(10)).startsWith(2).endsWith(29).hasSize(28);
    }
}
