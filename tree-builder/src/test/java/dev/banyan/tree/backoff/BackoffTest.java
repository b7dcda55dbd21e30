package dev.banyan.tree.backoff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = Backoff.of(Duration.ofNanos(1), Duration.ofNanos(60));

    @Test
    void doublesUpToTheMaximum() {
        assertThat(IntStream.range(0, 9).mapToLong(backoff::delayNanos))
                .containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L, 60L);
    }

    @Test
    void derivesTheSameSequenceFromThePreviousDelay() {
        assertThat(LongStream.iterate(0, backoff::nextNanos).limit(9))
                .containsExactly(0L, 1L, 2L, 4L, 8L, 16L, 32L, 60L, 60L);
    }

    @Test
    void limitsTheFirstDelayToTheMaximum() {
        assertThat(new Backoff(500, 200).nextNanos(0)).isEqualTo(200);
    }

    @Test
    void staysAtTheMaximumAfterAnyNumberOfAttempts() {
        assertThat(IntStream.of(62, 63, 64, 65, Integer.MAX_VALUE).mapToLong(backoff::delayNanos))
                .containsOnly(60L);
        assertThat(backoff.nextNanos(Long.MAX_VALUE)).isEqualTo(60);
    }

    @Test
    void saturatesInsteadOfOverflowing() {
        assertThat(Backoff.doubled(3, 61)).isEqualTo(3L << 61);
        assertThat(Backoff.doubled(3, 62)).isEqualTo(Long.MAX_VALUE);
        assertThat(Backoff.doubled(0, 100)).isZero();
    }

    @Test
    void rejectsArgumentsOutsideTheirRanges() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(0, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Backoff(1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> backoff.delayNanos(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> backoff.nextNanos(-1));
    }
}
