package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.deploy.core.SupplyPlan.Need;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DownloadsTest {
    private static final Content NEW = DeploymentSimulation.content("new");
    private static final Content OLD = DeploymentSimulation.content("old");

    private final Downloads downloads = new Downloads();

    private void lack(Content... versions) {
        downloads.setWanted(0, List.of(versions), content -> Need.LACKING);
    }

    private Optional<Need> need(long nowNanos, Content content) {
        return downloads.demand(nowNanos, content).map(SupplyPlan.Demand::need);
    }

    @Test
    void onlyALackingVersionIsAcceptedAndOnlyOnce() {
        downloads.setWanted(0, List.of(NEW, OLD), content -> content.equals(NEW) ? Need.LACKING : Need.NONE);

        assertThat(downloads.acceptTransfer(OLD::equals)).isEmpty();
        assertThat(downloads.acceptTransfer(NEW::equals)).contains(NEW);
        assertThat(downloads.acceptTransfer(NEW::equals)).isEmpty();
    }

    @Test
    void anArrivedVersionIsNotLackingBeforeItsInspection() {
        lack(NEW);
        downloads.acceptTransfer(NEW::equals);
        downloads.transferEnded(0, NEW, "holder", Optional.empty());

        assertThat(need(0, NEW)).contains(Need.UNDECIDED);
        assertThat(downloads.acceptTransfer(NEW::equals)).isEmpty();
    }

    @Test
    void aTransferOutlivesTheNeedForItsVersion() {
        lack(OLD);
        downloads.acceptTransfer(OLD::equals);
        lack(NEW);

        assertThat(need(0, OLD)).contains(Need.RECEIVING);
        assertThat(downloads.requestNext(0)).contains(NEW);

        downloads.transferEnded(0, OLD, "holder", Optional.empty());
        lack(NEW);
        assertThat(need(0, OLD)).isEmpty();
    }

    @Test
    void versionsWithTheSameFilesShareOneDownload() {
        Content shared = NEW.withShared(List.of("logs"));
        lack(NEW, shared);
        downloads.acceptTransfer(any -> true);

        assertThat(need(0, NEW)).contains(Need.RECEIVING);
        assertThat(need(0, shared)).contains(Need.RECEIVING);
    }

    @Test
    void versionsAreRequestedOneAtATimeAndAnUnansweredOneBlocksNoOther() {
        lack(NEW, OLD);

        assertThat(downloads.requestNext(0)).contains(NEW);
        assertThat(downloads.requestNext(Downloads.REQUEST_INTERVAL_NANOS)).contains(OLD);
        downloads.acceptTransfer(OLD::equals);
        assertThat(downloads.requestNext(2 * Downloads.REQUEST_INTERVAL_NANOS)).isEmpty();
    }

    @Test
    void repeatedFailuresAreReportedAndPauseTheDownloadUntilARetry() {
        lack(NEW);
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(downloads.failure(NEW)).isEmpty();
            downloads.acceptTransfer(NEW::equals);
            downloads.transferEnded(0, NEW, "holder", Optional.of("the disk is full"));
        }

        assertThat(downloads.failure(NEW)).contains("the disk is full");
        assertThat(need(1, NEW)).contains(Need.NONE);

        downloads.resetAttempts(1, NEW::equals);
        assertThat(downloads.failure(NEW)).isEmpty();
        assertThat(need(1, NEW)).contains(Need.LACKING);
    }
}
