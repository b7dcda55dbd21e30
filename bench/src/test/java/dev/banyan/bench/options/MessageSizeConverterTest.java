package dev.banyan.bench.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class MessageSizeConverterTest {
    @ParameterizedTest
    @CsvSource({"100,100", "+100,100", "0,0", "100B,100", "2 KiB,2048", "1KiB,1024", "1MiB,1048576"})
    void takesBytesAndUnits(String text, int bytes) {
        assertThat(new MessageSizeConverter().convert(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"large", "4GiB", "99999999999"})
    void namesWhatIsNoSizeOfAMessage(String text) {
        assertThatThrownBy(() -> new MessageSizeConverter().convert(text))
                .isInstanceOf(TypeConversionException.class)
                .hasMessageEndingWith("at most 1MiB, was " + text);
    }
}
