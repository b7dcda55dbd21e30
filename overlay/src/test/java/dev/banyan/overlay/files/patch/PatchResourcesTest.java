package dev.banyan.overlay.files.patch;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.files.transfers.SendSettings;
import dev.banyan.overlay.files.transfers.SpoolSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PatchResourcesTest {
    @Test
    void aSmallPatchDoesNotWaitForALargeOne() {
        SendSettings settings = new SendSettings(new SpoolSettings(Optional.empty(), 1), 1 << 20, 4, 4, 0);
        PatchResources resources =
                new PatchResources("a", PatchMode.ALWAYS, settings, Optional.empty(), DiskBudget.withoutLimits());
        for (var threads : List.of(resources.encoderForSize, resources.decoderForSize)) {
            CompletableFuture<Boolean> gate = new CompletableFuture<>();
            CompletableFuture<Boolean> large = PatchResources.callAsync(threads.apply(1L << 30), gate::join);
            try {
                assertThat(PatchResources.callAsync(threads.apply(3_000_000), () -> true))
                        .succeedsWithin(SOON);
                assertThat(large).isNotDone();
            } finally {
                gate.complete(true);
            }
        }
    }
}
