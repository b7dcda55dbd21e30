package dev.banyan.overlay.deploy.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.text.CapturedLog;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class DownloadLogTest {
    @RegisterExtension
    final CapturedLog lines = new CapturedLog(DownloadLog.class);

    private final DownloadLog log = new DownloadLog();

    private void fail(int times, String cause) {
        for (int i = 0; i < times; i++) {
            log.downloadEnded(i, "app", Optional.of(cause));
        }
    }

    @Test
    void failuresThatARetryRepairsCauseNoWarning() {
        fail(2, "the source has left");
        log.downloadEnded(2, "app", Optional.empty());
        fail(2, "the source has left");

        assertThat(lines.warnings()).isEmpty();
    }

    @Test
    void repeatedFailuresCauseOneWarning() {
        fail(10, "the disk is full");

        assertThat(lines.warnings()).singleElement().asString().contains("after 3 attempts", "the disk is full");
    }
}
