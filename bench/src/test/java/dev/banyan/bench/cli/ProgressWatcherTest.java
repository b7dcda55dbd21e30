package dev.banyan.bench.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.server.cli.RecordedConsole;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressWatcherTest {
    @Test
    void whereNobodyWatchesALineSaysAgainAndAgainWhatIsDoneNow() {
        RecordedConsole console = RecordedConsole.piped();
        try (ProgressWatcher watcher = new ProgressWatcher(console.console(), "bench relay", Duration.ofMillis(1))) {
            watcher.progress(0, 9, "starting nio");
            assertThat(console.err()).startsWith("bench relay: 0 of 9 done; starting nio\n");
            watcher.progress(4, 9, "warming up nio");

            String line = "bench relay: 4 of 9 done; warming up nio\n";
            await().until(() -> console.err().contains(line + line));
        }
        assertThat(console.out()).isEmpty();
    }

    @Test
    void inATerminalItIsOneLineOfProgress() {
        RecordedConsole console = RecordedConsole.watched(false);
        try (ProgressWatcher watcher = new ProgressWatcher(console.console(), "relay", Duration.ofMillis(1))) {
            watcher.progress(4, 9, "nio");
            await().until(() -> console.err().contains("nio"));
        }
        assertThat(console.err()).doesNotContain("done;");
    }
}
