package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Savings;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.files.transfers.SavingsSum;
import java.util.List;
import org.junit.jupiter.api.Test;

class SavingsTextTest {
    @Test
    void withoutFiguresThereIsNoLine() {
        assertThat(SavingsText.of(null)).isEmpty();
        assertThat(SavingsText.of(Savings.NONE)).isEmpty();
    }

    @Test
    void aFirstVersionIsSentInFull() {
        assertThat(SavingsText.of(SavingsSum.of(List.of(new SavedBytes(0, 0, 0, "no previous version")), 0)))
                .contains("sent in full; no patch on 1 member: no previous version");
    }

    @Test
    void theLineHasCausesReasonsAndMissingReports() {
        List<SavedBytes> members = List.of(
                new SavedBytes(0, 0, 57_500_000, ""),
                new SavedBytes(1_000_000, 0, 0, "no previous version"),
                new SavedBytes(1_500_000, 0, 0, "no previous version"));
        assertThat(SavingsText.of(SavingsSum.of(members, 1)))
                .contains("saved 57.5 MB by patches, 2.5 MB by compression; no patch on 2 members: no previous version;"
                        + " no figures from 1 member");
    }
}
