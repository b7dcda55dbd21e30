package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.net.url.HttpUrl;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the examples, {@code ~} stands for a server and {@code HEX} for 64 hexadecimal digits. */
class ListLineTest {
    private static final String HEX = "0123456789abcdef".repeat(4);

    private static String expand(String text) {
        return text.replace("~", "http://localhost/").replace("HEX", HEX);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "~a SHA256:HEX",
                "~a checksum=sha-256=HEX",
                "~a#sha256=HEX",
                "~a#egg=a&sha256%3DHEX out=b",
                "~a#sha256=HEX sha256:HEX",
                "~a?checksum=sha256:HEX",
                "~a #sha256=HEX",
                "~a out='b' # sha256: HEX",
                "~a sha256:HEX # md5:HEX"
            })
    void readsADigest(String line) {
        assertThat(ListLine.parse(expand(line), true, HttpUrl::parse).digest()).contains("sha256:" + HEX);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "~a HEX",
                "~a md5:HEX",
                "~a#md5=HEX",
                "~a#sha256=1",
                "~a#HEX",
                "~a#sha512-HEX==",
                "~a#whirlpool=HEX",
                "~a?q,sha256:HEX",
                "~a?q;HEX",
                "~a?checksum=md5:HEX",
                "~a out=b SHA256:HEX",
                "~a out=b sha256:HEX",
                "~a out=b checksum=sha-256=HEX",
                "~a out=b --hash=sha512:HEX",
                "~a out=b HEX",
                "~a out=b,md5=HEX",
                "~a out=b#sha256=HEX",
                "~a out=\"b\" sha1:HEX",
                "~a out=b.c #1 sha256:HEX",
                "~a # md5:HEX",
                "~a#sha256=HEX sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
            })
    void getAndPreloadRejectADigestThatTheyWouldNotCheck(String line) {
        for (boolean writesFile : List.of(true, false)) {
            assertThatThrownBy(() -> ListLine.parse(expand(line), writesFile, HttpUrl::parse))
                    .hasMessageContaining("digest");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "~a out=Track #1.bin",
                "~part #2.bin",
                "~a out=b dir=c",
                "~a out=b out=c",
                "~a out=b max-tries=1",
                "~a out=\"b",
                "~a out=\"../b\"",
                "~a out= # b",
                "~a?q~b",
                "~a,~b"
            })
    void rejectsAnAmbiguousLine(String line) {
        assertThatThrownBy(() -> ListLine.parse(expand(line), true, HttpUrl::parse))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ~a out= b                       | b
            ~a out="Track #1.bin" # first   | Track #1.bin
            ~a out='b dir=c'                | b dir=c
            ~a out='Tis.mp3                 | 'Tis.mp3
            ~a out=b.bin #1 of 2            | b.bin
            ~a out=b #comment               | b
            ~a # out=b                      | a
            ~a # built from sha256:HEX      | a
            ~a out=year=2026/run lr=0.1.bin | year=2026/run lr=0.1.bin
            ~a out=blobs/sha256-HEX         | blobs/sha256-HEX
            ~a out=HEX                      | HEX
            ~a out=Page HEX.md              | Page HEX.md
            ~v2/a/blobs/sha256:HEX          | sha256:HEX
            ~a?signature=HEX&ids=HEX,HEX    | a
            ~a#section                      | a
            ~2026/~a                        | a
            ~a?urls=~b,~c                   | a
            """)
    void readsANameAsItIsMeant(String text, String name) {
        ListLine line = ListLine.parse(expand(text), true, HttpUrl::parse);
        assertThat(line.name()).isEqualTo(expand(name));
        assertThat(line.digest()).isEmpty();
    }

    @Test
    void explainsAnOptionOnALineOfItsOwn() {
        assertThatThrownBy(() -> ListLine.parse("  out=b", true, HttpUrl::parse))
                .hasMessageContaining("on the line of its URL");
    }
}
