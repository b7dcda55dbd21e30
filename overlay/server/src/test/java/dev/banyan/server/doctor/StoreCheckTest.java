package dev.banyan.server.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.status.DurableStatus;
import org.junit.jupiter.api.Test;

class StoreCheckTest {
    @Test
    void aFailingStoreIsAProblem() {
        assertThat(StoreCheck.run(new DurableStatus.Store("the disk is full", 3, 0, "")))
                .singleElement()
                .matches(finding -> finding.problem() && finding.text().contains("the disk is full"));
    }

    @Test
    void aStoreThatHasRecoveredGetsNotesAboutWhatItLost() {
        assertThat(StoreCheck.run(new DurableStatus.Store("", 3, 0, ""))).isEmpty();
        assertThat(StoreCheck.run(new DurableStatus.Store("", 3, 100, "/state/messages.db.damaged")))
                .hasSize(2)
                .noneMatch(Finding::problem);
    }
}
