package dev.banyan.tree.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    private static String read(byte[] bytes) throws IOException {
        return TextFile.read(new ByteArrayInputStream(bytes), 100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void everyUnicodeEncodingAndLineEndGivesTheSameText(Charset charset) throws IOException {
        for (String mark : List.of("", "\uFEFF")) {
            assertThat(read(mark.getBytes(charset))).isEmpty();
            for (String end : List.of("\n", "\r\n", "\r", "\r\r\n")) {
                String text = mark + "# Köln" + end + mark + "a" + end;
                assertThat(read(text.getBytes(charset))).isEqualTo("# Köln\na\n");
            }
        }
    }

    @Test
    void theEndOfFileMarkOfDosIsDropped() throws IOException {
        assertThat(read("a\r\n\032b\032".getBytes(StandardCharsets.UTF_8))).isEqualTo("a\nb");
    }

    @Test
    void utf16MayContainAsianScripts() throws IOException {
        String text = "# 密码\nਪੰਜਾਬ\n上海";
        assertThat(read(text.getBytes(StandardCharsets.UTF_16LE))).isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource({
        "Windows-1252, 610a4bf66c6e, line 2 is not valid UTF-8",
        "truncated UTF-16, fffe610062, line 1 is not valid UTF-16LE",
        "UTF-16 that has no mark and begins outside ASCII, 2d4e0a00, save it as UTF-8",
        "UTF-16 appended to UTF-8, 61620a63000a00, save it as UTF-8",
        "UTF-8 appended to UTF-16, fffe61000a00620a, save it as UTF-8",
        "a line of ASCII with CRLF amid UTF-16, fffe0a0061620d0a0a00, mixes encodings",
        "a line of ASCII with LF amid UTF-16, fffe0a006120630a0a00, mixes encodings",
        "a spreadsheet, 504b03041400, office document"
    })
    void otherContentIsRefusedWithItsCause(String kind, String hex, String cause) {
        assertThatThrownBy(() -> read(HexFormat.of().parseHex(hex)), kind)
                .isInstanceOf(CharConversionException.class)
                .hasMessageContaining(cause);
    }
}
