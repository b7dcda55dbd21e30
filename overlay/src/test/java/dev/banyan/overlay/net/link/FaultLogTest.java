package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.text.CapturedLog;
import dev.banyan.overlay.net.link.frame.LinkReason;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FaultLogTest {
    @RegisterExtension
    final CapturedLog lines = new CapturedLog(LinkService.class);

    private final FaultLog log = new FaultLog();

    private void recur(LinkReason reason, int everySeconds, int forSeconds) {
        for (int second = 0; second < forSeconds; second += everySeconds) {
            log.log(TimeUnit.SECONDS.toNanos(second), "peer", reason, "x");
        }
    }

    @Test
    void limitsRepeatsPerPeerAndReason() {
        for (int i = 0; i < 1000; i++) {
            log.log(i, "evil", LinkReason.EMPTY_FRAME, "x");
        }
        log.log(1000, "evil", LinkReason.OVERSIZED_FRAME, "x");
        log.log(1000, "other", LinkReason.EMPTY_FRAME, "x");
        assertThat(lines.warnings()).hasSize(3);
        log.log(TimeUnit.SECONDS.toNanos(61), "evil", LinkReason.EMPTY_FRAME, "x");
        assertThat(lines.warnings()).hasSize(4).last().asString().contains("999 similar messages suppressed");
    }

    @ParameterizedTest
    @EnumSource(names = {"TLS_FAILED", "WRONG_CERTIFICATE", "REVOKED", "OTHER_CLUSTER", "TOO_MANY_CONNECTIONS"})
    void aFaultThatNeedsTheOperatorIsAWarningAtOnce(LinkReason reason) {
        recur(reason, 1, 1);

        assertThat(lines.warnings()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"SILENT", "HANDSHAKE_TIMEOUT", "TOO_MANY_HANDSHAKES", "WRONG_NODE", "OTHER_GROUP"})
    void overloadAndRestartsCauseNoWarning(LinkReason reason) {
        recur(reason, 1, 60);

        assertThat(lines.infos()).hasSize(1);
        assertThat(lines.warnings()).isEmpty();
    }

    @Test
    void anOccasionalTimeoutNeverCausesAWarning() {
        recur(LinkReason.SILENT, 300, 86_400);

        assertThat(lines.warnings()).isEmpty();
    }

    @Test
    void aTimeoutThatKeepsRecurringCausesAWarningWithAdvice() {
        recur(LinkReason.SILENT, 10, 200);

        assertThat(lines.warnings()).singleElement().asString().contains("has recurred for", "check the load");
    }
}
