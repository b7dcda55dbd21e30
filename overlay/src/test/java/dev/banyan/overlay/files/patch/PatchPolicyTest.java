package dev.banyan.overlay.files.patch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.PatchMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PatchPolicyTest {
    private static final PatchPolicy.Source REMOTE = new PatchPolicy.Source(false, false, 0);
    private static final PatchPolicy.Source LOCAL = new PatchPolicy.Source(false, true, 0);
    private static final PatchPolicy.Source INSISTING = new PatchPolicy.Source(true, true, 0);
    private final PatchPolicy auto = new PatchPolicy(PatchMode.AUTO);

    @Test
    void patchesUnlessTheLinkHasBeenFastWithinADay() {
        assertThat(auto.reasonToDecline(0, REMOTE, false, 0)).isEmpty();
        auto.recordDownloadRate(0, 1_000_000_000);
        auto.recordDownloadRate(1, 1_000);
        assertThat(auto.reasonToDecline(2, REMOTE, false, 0)).isPresent();
        assertThat(auto.reasonToDecline(Duration.ofDays(1).toNanos(), REMOTE, false, 0))
                .isEmpty();
    }

    @Test
    void patchesOnLoopbackOnlyAcrossSitesOrBelowALimit() {
        assertThat(auto.reasonToDecline(0, LOCAL, false, 0)).isPresent();
        assertThat(auto.reasonToDecline(0, LOCAL, true, 0)).isEmpty();
        assertThat(auto.reasonToDecline(0, LOCAL, false, 20_000_000)).isEmpty();
        assertThat(auto.reasonToDecline(0, new PatchPolicy.Source(false, true, 20_000_000), false, 0))
                .isEmpty();
    }

    @Test
    void largeContentIsRetainedOnceItsTransferHasTakenAsLongAsAPatch() {
        assertThat(PatchPolicy.retentionDelay(REMOTE, 2_000_000_000)).hasSeconds(40);
        assertThat(PatchPolicy.retentionDelay(REMOTE, 49_000_000)).isZero();
        assertThat(PatchPolicy.retentionDelay(INSISTING, 2_000_000_000)).isZero();
        assertThat(PatchPolicy.retentionDelay(new PatchPolicy.Source(false, false, 20_000_000), 2_000_000_000))
                .isZero();
    }

    @Test
    void alwaysAtEitherEndYieldsOnlyToNever() {
        assertThat(auto.reasonToDecline(0, INSISTING, false, 0)).isEmpty();
        assertThat(new PatchPolicy(PatchMode.ALWAYS).reasonToDecline(0, LOCAL, false, 0))
                .isEmpty();
        assertThat(new PatchPolicy(PatchMode.NEVER).reasonToDecline(0, INSISTING, true, 0))
                .isPresent();
    }
}
