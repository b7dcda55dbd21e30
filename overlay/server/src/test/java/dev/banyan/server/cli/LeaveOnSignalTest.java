package dev.banyan.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaveOnSignalTest {
    private final TestConsole recorded = new TestConsole();
    private final FakeSignals signals = new FakeSignals();
    private final List<String> left = new ArrayList<>();
    private long nowNanos;

    @BeforeEach
    void redirect() {
        signals.redirect(new LeaveOnSignal(signals, recorded.console(), () -> nowNanos, left::add));
    }

    @Test
    void aSignalThatComesTwiceAtOnceIsOne() {
        signals.send("SIGTERM", 15);
        nowNanos += TimeUnit.MILLISECONDS.toNanos(100);
        signals.send("SIGTERM", 15);

        assertThat(left).containsExactly("SIGTERM");
        assertThat(signals.halted()).isNull();
        assertThat(recorded.err()).hasLineCount(1);
    }

    @Test
    void theSameSignalSomewhatLaterStopsAtOnce() {
        signals.send("SIGINT", 2);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        signals.send("SIGINT", 2);

        assertThat(left).containsExactly("SIGINT");
        assertThat(signals.halted()).isEqualTo(130);
    }

    @Test
    void anotherSignalStopsAtOnce() {
        signals.send("SIGINT", 2);
        signals.send("SIGTERM", 15);

        assertThat(signals.halted()).isEqualTo(143);
    }
}
