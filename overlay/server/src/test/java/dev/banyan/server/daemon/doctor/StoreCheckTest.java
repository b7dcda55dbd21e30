package dev.banyan.server.daemon.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.status.DurableStatus;
import org.junit.jupiter.api.Test;

class StoreCheckTest {
    @Test
    void aFailingStoreIsAProblem() {
        assertThat(StoreCheck.run(new DurableStatus.Store("the disk is full", 3, "")))
                .singleElement()
                .matches(finding -> finding.problem() && finding.text().contains("the disk is full"));
    }

    @Test
    void aStoreThatHasRecoveredGetsANoteAboutItsDamagedFile() {
        assertThat(StoreCheck.run(new DurableStatus.Store("", 3, ""))).isEmpty();
        assertThat(StoreCheck.run(new DurableStatus.Store("", 3, "/state/messages.db.damaged")))
                .hasSize(1)
                .noneMatch(Finding::problem);
    }
}
