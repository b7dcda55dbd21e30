package dev.banyan.overlay.files.transfers;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendSettingsTest {
    private static final long MIB = 1 << 20;

    private static SendSettings settings() {
        return SendSettings.from(Section.at(ConfigFactory.load(), "banyan.bulk"), 4);
    }

    @ParameterizedTest
    @CsvSource({
        "8, 2, 2, 256",
        "64, 4, 8, 256",
        "64, 4, 20, 256",
        "320, 4, 8, 2048",
        "9000, 4, 8, 2048",
        "320, 1, 1, 2048",
        "2048, 4, 500, 2048"
    })
    void aSmallGroupOrALargeFileOnALanGetsLargerChunks(long fileMib, int stripes, int recipients, int chunkKib) {
        assertThat(settings().preferredChunkBytesOnLan(fileMib * MIB, stripes, recipients))
                .isEqualTo(chunkKib * 1024);
    }

    @ParameterizedTest
    @CsvSource({"7, 4, 8", "64, 4, 21", "40, 1, 8"})
    void aSmallFileOrADeepTreeKeepsTheUsualChunks(long fileMib, int stripes, int recipients) {
        SendSettings settings = settings();

        assertThat(settings.preferredChunkBytesOnLan(fileMib * MIB, stripes, recipients))
                .isEqualTo(settings.preferredChunkBytes(fileMib * MIB, stripes));
    }

    @ParameterizedTest
    @CsvSource({"200, true, 256", "200, false, 16", "100, true, 16"})
    void aLargeFileThatIsSentAgainOnAFastLanHasCoarseChunks(long fileMib, boolean onFastLan, int chunkKib) {
        assertThat(settings().preferredChunkBytesForDelta(fileMib * MIB, 4, onFastLan))
                .isEqualTo(chunkKib * 1024);
    }
}
