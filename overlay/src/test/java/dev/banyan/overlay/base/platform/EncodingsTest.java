package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncodingsTest {
    @ParameterizedTest
    @CsvSource({
        "Windows 11, stdout.encoding, cp437, IBM437",
        "Windows 11, stdout.encoding, cp1252, windows-1252",
        "Windows 11, stdout.encoding, Cp1252, UTF-8",
        "Windows 11, none, none, UTF-8",
        "Linux, stdout.encoding, UTF-8, windows-1252"
    })
    void onWindowsOnlyAConsoleGetsACodePage(String system, String key, String value, Charset expected) {
        Properties properties = new Properties();
        properties.setProperty("os.name", system);
        properties.setProperty("sun.jnu.encoding", "Cp1252");
        properties.setProperty("native.encoding", "Cp1252");
        properties.setProperty(key, value);

        assertThat(Encodings.ofOutput(properties)).isEqualTo(expected);
    }
}
