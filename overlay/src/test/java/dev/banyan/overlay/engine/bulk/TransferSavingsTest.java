package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import org.junit.jupiter.api.Test;

class TransferSavingsTest {
    private final TransferSavings savings = new TransferSavings();

    @Test
    void aPatchSavesWhatItRestoresLessItsSize() {
        savings.found(5);
        savings.patched(100);
        savings.found(60);
        assertThat(savings.snapshot()).isEqualTo(new SavedBytes(0, 5, 0, ""));
        savings.found(1000);
        assertThat(savings.snapshot()).isEqualTo(new SavedBytes(0, 5, 960, ""));
    }

    @Test
    void chunksFoundAfterAFailedPatchAreReused() {
        savings.patched(100);
        savings.notPatched("the patch is corrupt");
        savings.found(1000);
        assertThat(savings.snapshot()).isEqualTo(new SavedBytes(0, 1000, 0, "the patch is corrupt"));
    }
}
