package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** How long the root of a large group keeps the event loop, which also carries its streams and links. */
@Tag("measured")
class RootTurnTest {
    /** Some turns pass over all members once. At 10,000, that alone can exceed the limit; see docs/internals/build.md. */
    private static final int MEMBERS = Integer.getInteger("banyan.turns", 2_000);

    private static final Duration LONGEST = Duration.ofMillis(5);

    /** As processor time of the thread. The first group only has the code compiled. */
    @Test
    void noTurnTakesLongerThanFiveMilliseconds(TestReporter reporter) {
        run(MEMBERS / 2);
        LargeGroup group = run(MEMBERS);
        group.longest().forEach((what, longest) -> reporter.publishEntry(what, longest.toNanos() / 1000 + " us"));
        assertThat(group.longest())
                .allSatisfy((what, longest) -> assertThat(longest).as(what).isLessThan(LONGEST));
    }

    private static LargeGroup run(int members) {
        LargeGroup group = new LargeGroup(members);
        group.begin();
        group.join();
        group.sendToAll();
        group.finish();
        group.changeRoot();
        assertThat(group.isRoot).isTrue();
        return group;
    }
}
