package dev.banyan.server.mirror.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteRangeTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bytes=0-0                      | bytes 0-0/100
            bytes=10-                      | bytes 10-99/100
            Bytes=10-500                   | bytes 10-99/100
            bytes=0-9223372036854775807    | bytes 0-99/100
            bytes=-10                      | bytes 90-99/100
            bytes=-500                     | bytes 0-99/100
            bytes=-0                       | bytes */100
            bytes=100-                     | bytes */100
            bytes=5-3                      | bytes */100
            bytes=99999999999999999999999- | bytes */100
            bytes=0-1,5-6                  | ignored
            bytes=-                        | ignored
            lines=1-2                      | ignored
            """)
    void appliesAHeaderToABlob(String header, String expected) {
        assertThat(ByteRange.parse(header, 100)
                        .map(range -> range.contentRangeHeader(100))
                        .orElse("ignored"))
                .isEqualTo(expected);
    }

    @Test
    void anEmptyBlobIsServedWhole() {
        assertThat(ByteRange.parse("bytes=0-", 0)).isEmpty();
    }
}
