package dev.banyan.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CasesTest {
    @ParameterizedTest
    @CsvSource({"3, 1", "12, 2", "20, 3", "40, 5", "500, 63"})
    void eightSuccessiveRotationsCoverAllSeeds(int full, int count) {
        IntStream seen =
                IntStream.range(1001, 1009).flatMap(rotation -> IntStream.of(Cases.slice(full, count, rotation)));

        assertThat(seen.distinct().sorted().toArray())
                .isEqualTo(IntStream.rangeClosed(1, full).toArray());
    }

    @Test
    void aRunWithAllSeedsOrMoreDoesNotRotate() {
        assertThat(Cases.slice(3, 3, 5)).containsExactly(1, 2, 3);
        assertThat(Cases.slice(3, 4, 5)).containsExactly(1, 2, 3, 4);
    }
}
