package dev.banyan.overlay.engine.bulk.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.LinkRole;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CreditTest {
    private static final int MIB = 1 << 20;
    private static final int FAST = 1;
    private static final int SLOW = 2;

    private static CoreProbe receiver(int chunkBytes, long memoryBytes) {
        TransferHeader header =
                Fixtures.header(Fixtures.node("s"), 300L * chunkBytes, 2).withChunkBytes(chunkBytes);
        TransferSettings settings = TransferSettings.from(Section.at(ConfigFactory.load(), "banyan.bulk"), memoryBytes);
        return new CoreProbe(TransferCore.recovering(header, settings, Optional.of(Fixtures.node("p")), 1))
                .recovered(Bitmap.none(300), Bitmap.none(CoreProbe.PAGES));
    }

    @ParameterizedTest
    @CsvSource({"1, 4096, 16", "2, 4096, 32", "2, 256, 16"})
    void theWindowGrowsWithLargeChunksIfMemoryAllows(int chunkMib, long memoryMib, long windowMib) {
        assertThat(receiver(chunkMib * MIB, memoryMib * MIB).core.windowBytes()).isEqualTo(windowMib * MIB);
    }

    @Test
    void aLeadingStripeOnALanGetsCreditOnlyWhileNothingWaitsForTheDisk() {
        CoreProbe node = receiver(2 * MIB, Long.MAX_VALUE);
        node.open(FAST, "p", LinkRole.PARENT, Bitmap.all(300)).pages(FAST);
        node.open(SLOW, "x", LinkRole.PARENT, Bitmap.all(300)).planned("p", "x");
        for (int index = 0; index < 40; index += 2) {
            node.take(FAST, index);
        }
        assertThat(node.frames(FAST, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(21L * 2 * MIB));

        node.chunk(SLOW, 1).verified(1).take(FAST, 40);
        assertThat(node.frames(FAST, BulkFrame.Grant.class)).isEmpty();

        node.stored(1);
        assertThat(node.frames(FAST, BulkFrame.Grant.class)).containsExactly(new BulkFrame.Grant(22L * 2 * MIB));
    }
}
