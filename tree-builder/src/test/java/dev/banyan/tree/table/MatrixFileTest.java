package dev.banyan.tree.table;

import static dev.banyan.tree.latency.NamedPoints.rttNanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.latency.LatencyMatrix;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One matrix in the forms in which people, programs and spreadsheets save it. */
class MatrixFileTest {
    private static final long MICRO = 1_000L;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Paris,New York,Rome/0.0,80.5,12/80.5,0.0,1100/12,1100,0",
                "Paris,New York,Rome/0.0,80.5,12//80.5,0.0,1100/  /12,1100,0///",
                "Paris,New York,Rome,/0.0,80.5,12,/80.5,0.0,1100,/12,1100,0,/,,,/,,,",
                "Paris, New York , Rome/0.0, 80.5, 12/80.5, 0.0, 1100/12, 1100, 0",
                "'Paris','New York','Rome'/'0.0','80.5','12'/'80.5','0.0','1,100'/'12','1,100','0'",
                "'Paris', 'New York', 'Rome'/0,'80,5',12/'80,5',0,1100/12,1100,0",
                "Paris;New York;Rome/0;80.5;12/80.5;0;1100/12;1100;0",
                "Paris;New York;Rome/0;80,5;12/80,5;0;1.100/12;1.100,0;0",
                "Paris;New York;Rome/0,000;80,500;12,000/80,500;0,000;1100,000/12,000;1100,000;0,000",
                "Paris\tNew York\tRome/0\t80,5\t12/80,5\t0\t1 100/12\t1\u202f100\t0",
                "Paris|New York|Rome/0|80.5|12/80.5|0|1100/12|1100|0",
                "'Paris' 'New York' 'Rome'/ 0.0   80.5   12/80.5    0.0 1100/  12   1100    0",
                "sep=;/Paris;New York;Rome/0;80,5;12/80,5;0;1100/12;1100;0",
                "Round trips,,/,,/Paris,New York,Rome/0,80.5,12/80.5,0,1100/12,1100,0",
                "Paris,New York,Rome,Remarks/0,80.5,12,checked/80.5,0,1100,checked/12,1100,0,to do",
                "Paris,New York,Rome,Remarks/0,80.5,12,/80.5,0,1100,checked/12,1100,0",
                ",Paris,New York,Rome,Remarks/Paris,0,80.5,12,checked/New York,80.5,0,1100,/Rome,12,1100,0,",
                "Paris,New York,Rome/x,,/80.5,x,/12,1100,x",
                "Paris,New York,Rome/-,80.5 ms,12 ms/,-,1.1E+03/NaN,1100,-",
                ",Paris,New York,Rome/Paris,0,80.5,12/New York,80.5,0,1100/Rome,12,1100,0",
                "from;Paris;New York;Rome/Rome;12;1100;0/Paris;0;80,5;12/New York;80,5;0;1100",
                "Paris,New York,Rome/Paris,0,80.5,12/New York,80.5,0,1100/Rome,12,1100,0",
                "Paris,0,80.5,12/New York,80.5,0,1100/Rome,12,1100,0",
                "Paris,New York,Rome/0,８０.5,12/80.5,0,1100/12,1100,0",
            })
    void readsWhatIsOneMatrix(String lines) {
        String text = lines.replace('\'', '"');
        for (String end : List.of("\n", "\r\n", "\r")) {
            LatencyMatrix matrix = MatrixFile.parse("m.csv", text.replace("/", end));
            assertThat(matrix.names()).containsExactlyInAnyOrder("Paris", "New York", "Rome");
            assertThat(rttNanos(matrix, "Paris", "New York")).isEqualTo(80_500 * MICRO);
            assertThat(rttNanos(matrix, "Rome", "Paris")).isEqualTo(12_000 * MICRO);
            assertThat(rttNanos(matrix, "New York", "Rome")).isEqualTo(1_100_000 * MICRO);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFilesInTheCodesOfOtherSystems(String charset) throws IOException {
        Path file = directory.resolve("m.csv");
        Files.writeString(file, "\uFEFFZürich;b\r\n0;1,5\r\n1,5;0\r\n", Charset.forName(charset));
        assertThat(rttNanos(MatrixFile.read(file), "Zürich", "b")).isEqualTo(1_500 * MICRO);
    }

    @Test
    void namesMayBeNumbers() {
        assertThat(rttNanos(MatrixFile.parse("m", "1,2\n0,5\n5,0"), "1", "2")).isEqualTo(5_000 * MICRO);
        assertThat(rttNanos(MatrixFile.parse("m", ",1,2\n1,0,5\n2,5,0"), "1", "2"))
                .isEqualTo(5_000 * MICRO);
        assertThat(rttNanos(MatrixFile.parse("m", "10.0.0.1,0,5\n10.0.0.2,5,0"), "10.0.0.1", "10.0.0.2"))
                .isEqualTo(5_000 * MICRO);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "a,b/0,x/1,0 # m.csv, line 2, column 2 (a to b): 'x' is not a number of milliseconds between 0 and 60000",
                "a,b/0,1/-1,0 # line 3, column 1 (b to a): '-1' is not a number",
                "a,b,c/0,1,oops/1,0,/2,3, # line 2, column 3 (a to c): 'oops' is not a number",
                "a,b/0,inf/1,0 # 'inf' is not a number",
                "a,b/0,70000/1,0 # '70000' is not a number",
                "a,b/0,1,2/1,0 # line 2 (a): has 3 values",
                "a,b/0/1,0 # line 2 (a): has 1 values",
                "a,b/0,1 # names 2 points but has 1 lines",
                "a,b/0,1/1,0/5,5 # names 2 points but has 3 lines of values; see line 4, which starts with '5'",
                "a,b/ms,ms/0,1/1,0 # see line 2, which starts with 'ms'",
                "a,b,a # line 1, column 3: the name 'a' already appears in line 1, column 1",
                "a,,b # line 1, column 2: the name is empty",
                "a,b/,/, # contains no round-trip times",
                "0,5/5,0 # contains only values; add a first line with the names of the points",
                "b,a/5,0/0,5 # columns and lines are in a different order (b would be 5 ms from itself)",
                "x,a,b/a,0,1/c,1,0 # line 3, column 1: the name 'c' is not in the header line",
                "x,a,b/a,0,1 # names 'b' but has no line that starts with it",
                "a;b/2;1,234/1,234;2 # line 2, column 2: '1,234' is ambiguous: the comma may be a decimal or a thousands separator",
                "a;b;c/0;1.5;2.5/1.5;0;3,5/2.5;3.5;0 # '3,5' is not a number of milliseconds between 0 and 60000 with a decimal point",
            })
    void errorsNameLineAndColumn(String lines, String message) {
        assertThatThrownBy(() -> MatrixFile.parse("m.csv", lines.replace('/', '\n')))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void refusesWhatIsNoTable() throws IOException {
        assertThatThrownBy(() -> MatrixFile.parse("m", "\n \n")).hasMessageContaining("m: is empty");
        assertThatThrownBy(() -> MatrixFile.parse("m", "a,b\n0,\"1\n1,0"))
                .hasMessageContaining("m, line 2: invalid CSV");
        assertThatThrownBy(() -> MatrixFile.parse("m", "x" + ",x".repeat(5000))).hasMessageContaining("at most 4096");
        assertThatThrownBy(() -> MatrixFile.read(directory)).hasMessageContaining("is a directory");
        assertThatThrownBy(() -> MatrixFile.read(directory.resolve("none"))).hasMessageContaining("no such file");
        Path file = Files.writeString(directory.resolve("m"), "Zürich,b", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> MatrixFile.read(file)).hasMessageContaining("line 1 is not valid UTF-8");
    }
}
