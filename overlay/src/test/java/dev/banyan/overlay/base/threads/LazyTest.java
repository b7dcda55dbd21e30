package dev.banyan.overlay.base.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LazyTest {
    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void lookingDoesNotStartTheFeature() {
        Lazy<Integer> lazy = new Lazy<>(calls::incrementAndGet);
        assertThat(lazy.ifStarted()).isEmpty();
        lazy.start();
        assertThat(lazy.ifStarted()).contains(1);
    }

    @Test
    void stepsApplyOnceAndInOrderBeforeTheFirstUserGetsTheFeature() {
        Lazy<List<String>> lazy = new Lazy<>(ArrayList::new);
        lazy.whenStarted(steps -> steps.add("opened"));
        lazy.whenStarted(steps -> steps.add("stopped"));
        assertThat(lazy.ifStarted()).isEmpty();

        assertThat(lazy.get()).containsExactly("opened", "stopped");
        lazy.whenStarted(steps -> steps.add("closed"));
        assertThat(lazy.get()).containsExactly("opened", "stopped", "closed");
    }

    @Test
    void theValueIsCreatedOnceAtItsFirstUse() {
        Lazy<Integer> lazy = new Lazy<>(calls::incrementAndGet);
        assertThat(calls).hasValue(0);

        assertThat(IntStream.range(0, 1000).parallel().map(use -> lazy.get())).containsOnly(1);
    }

    @Test
    void aFailedCreationIsRetried() {
        Lazy<Integer> lazy = new Lazy<>(() -> 1 / calls.getAndIncrement());

        assertThatThrownBy(lazy::get).isInstanceOf(ArithmeticException.class);
        assertThat(lazy.get()).isOne();
    }
}
