package dev.banyan.server.admin.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.PushReport;
import java.util.List;
import org.junit.jupiter.api.Test;

class PushProgressTest {
    private static final long LATER = 2 * PushProgress.STALL_TIMEOUT.toNanos();

    private final PushProgress progress = new PushProgress();

    private void report(long nowNanos, String first, String second) {
        progress.update(
                nowNanos, List.of(new PushReport.Member("a", first, ""), new PushReport.Member("b", second, "")));
    }

    @Test
    void waitsForASilentMemberBeforeItCountsAsOffline() {
        report(0, "READY", "SILENT");
        assertThat(progress.hasEnded()).isFalse();
        report(LATER, "READY", "SILENT");
        assertThat(progress.failure(0)).isEmpty();
    }

    @Test
    void aMemberThatIsLostDuringItsDownloadHasFailed() {
        report(0, "READY", "FETCHING");
        report(1, "READY", "OFFLINE");
        report(LATER, "READY", "OFFLINE");
        assertThat(progress.failure(0)).contains("the push has failed on 1 member");
        assertThat(progress.failure(1)).isEmpty();
    }

    @Test
    void detectsThatOnlyOneMemberHasTheImage() {
        report(0, "READY", "OFFLINE");
        assertThat(progress.isOnlyOn("a")).isTrue();
        assertThat(progress.isOnlyOn("b")).isFalse();
        report(1, "READY", "READY");
        assertThat(progress.isOnlyOn("a")).isFalse();
    }

    @Test
    void neverSucceedsWithoutAMemberThatHasTheImage() {
        report(0, "OFFLINE", "FAILED");
        assertThat(progress.failure(1)).contains("no member has the image");
    }
}
