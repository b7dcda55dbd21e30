package dev.banyan.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.link.LinkReason;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LinkEndsTest {
    @ParameterizedTest
    @EnumSource(LinkReason.class)
    void everyReasonHasWords(LinkReason reason) {
        assertThat(LinkEnds.words(reason.name())).contains(" ").doesNotContain("_");
    }

    @Test
    void theMostFrequentIsFirstAndTheSameWordsAreCountedTogether() {
        assertThat(LinkEnds.of(new TreeMap<>(
                        Map.of("NO_RESERVATION", 1L, "CLOSED_BY_PEER", 5L, "EMPTY_FRAME", 2L, "MALFORMED_FRAME", 1L))))
                .isEqualTo(
                        "5 closed by the other node, 3 cut as what came could not be read, 1 came too late for a place in the tree");
    }
}
