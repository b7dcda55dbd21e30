package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.net.link.frame.LinkReason;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LinkReasonTextTest {
    @ParameterizedTest
    @EnumSource(LinkReason.class)
    void everyReasonHasWords(LinkReason reason) {
        assertThat(LinkReasonText.describe(reason.name())).contains(" ").doesNotContain("_");
    }

    @Test
    void theMostFrequentIsFirstAndTheSameWordsAreCountedTogether() {
        assertThat(LinkReasonText.of(new TreeMap<>(
                        Map.of("NO_RESERVATION", 1L, "CLOSED_BY_PEER", 5L, "EMPTY_FRAME", 2L, "MALFORMED_FRAME", 1L))))
                .isEqualTo("5 closed by the peer, 3 closed (malformed data), 1 rejected (no reservation or free slot)");
    }
}
