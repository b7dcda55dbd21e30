package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import org.junit.jupiter.api.Test;

class TransferSavingsTest {
    private final TransferSavings savings = new TransferSavings();

    @Test
    void aPatchSavesWhatItRestoresLessItsSize() {
        savings.countRecovered(5);
        savings.recordPatchUsed(100);
        savings.countRecovered(60);
        assertThat(savings.snapshot()).isEqualTo(new SavedBytes(0, 5, 0, ""));
        savings.countRecovered(1000);
        assertThat(savings.snapshot()).isEqualTo(new SavedBytes(0, 5, 960, ""));
    }

    @Test
    void chunksFoundAfterAFailedPatchAreReused() {
        savings.recordPatchUsed(100);
        savings.recordNotPatched("the patch is corrupt");
        savings.countRecovered(1000);
        assertThat(savings.snapshot()).isEqualTo(new SavedBytes(0, 1000, 0, "the patch is corrupt"));
    }
}
