package dev.banyan.tree.latency;

import static dev.banyan.tree.latency.NamedPoints.rttNanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.table.MatrixFile;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyMatrixTest {
    private static final long MILLI = 1_000_000L;

    @Test
    void readsNamesAndMilliseconds() {
        LatencyMatrix matrix = parse("Paris,New York", "0.0,80.5", "80.5,0.0", "");

        assertThat(matrix.names()).containsExactly("Paris", "New York");
        assertThat(rttNanos(matrix, "Paris", "New York")).isEqualTo(80_500_000L);
        assertThat(matrix.rttNanos(1, 0)).isEqualTo(80_500_000L);
        assertThat(matrix.rttNanos(1, 1)).isZero();
        assertThat(matrix.indexOf("Rome")).isEmpty();
    }

    @Test
    void averagesTheTwoDirections() {
        assertThat(parse("a,b", "0,10", "20,0").rttNanos(0, 1)).isEqualTo(15 * MILLI);
    }

    @Test
    void fillsAGapFromTheOtherDirection() {
        assertThat(parse("a,b", "0,", "20,0").rttNanos(0, 1)).isEqualTo(20 * MILLI);
    }

    @Test
    void fillsAGapByTheShortestDetour() {
        LatencyMatrix matrix = parse("a,b,c,d", ",,5,50", ",,7,1", "5,7,,", "50,1,,");

        assertThat(rttNanos(matrix, "a", "b")).isEqualTo(12 * MILLI);
        assertThat(rttNanos(matrix, "c", "d")).isEqualTo(8 * MILLI);
    }

    @Test
    void countsTheGapsThatItFilledByGuessing() {
        assertThat(parse("a,b,c,d", ",,5,50", ",,7,1", "5,7,,", "50,1,,").filledCount())
                .isEqualTo(2);
        assertThat(parse("a,b", "0,", "20,0").filledCount()).isZero();
        assertThat(CityTable.builtIn().toMatrix().filledCount()).isZero();
    }

    @Test
    void fillsAGapWithoutADetourByTheMedian() {
        LatencyMatrix matrix = parse("a,b,c,d", "0,10,30,", "10,0,20,", "30,20,0,", ",,,0");

        assertThat(rttNanos(matrix, "a", "d")).isEqualTo(20 * MILLI);
    }

    @Test
    void saysWhatItLacks() {
        assertThat(parse("a,b", "0,1", "1,0").indexOf("z")).isEmpty();
        assertThatThrownBy(() -> LatencyMatrix.of(List.of("a", "b"), new long[] {0, -1, -1, 0}))
                .hasMessage("contains no round-trip times");
        assertThatThrownBy(() -> LatencyMatrix.of(List.of("a", "b"), new long[3]))
                .hasMessage("must have 4 round-trip times, had 3");
    }

    private static LatencyMatrix parse(String... lines) {
        return MatrixFile.parse("m.csv", String.join("\n", lines));
    }
}
