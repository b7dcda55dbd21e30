package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.util.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkSplitterTest {
    private static final String HEAD = "PUT / HTTP/1.1\r\nHost: a\r\ntransfer-encoding:  Chunked\r\n\r\n";
    private static final String PIECE = "a\r\n0".repeat(ChunkSplitter.CHUNK_BYTES_MAX / 4);
    private static final String LARGE = chunk(PIECE + PIECE + "end");
    private static final String DIVIDED = chunk(PIECE) + chunk(PIECE) + chunk("end");

    private static String chunk(String data) {
        return Integer.toHexString(data.length()) + "\r\n" + data + "\r\n";
    }

    private static String split(String input, int readBytes) {
        ChunkSplitter splitter = new ChunkSplitter();
        ByteString bytes = ByteString.fromString(input);
        StringBuilder output = new StringBuilder();
        for (int at = 0; at < bytes.size(); at += readBytes) {
            output.append(splitter.split(bytes.slice(at, at + readBytes)).utf8String());
        }
        return output.toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 16_384, 10_000_000})
    void dividesOnlyLargeChunksHoweverTheyArrive(int readBytes) {
        String lookalike = HEAD + LARGE;
        String fixed = "PUT / HTTP/1.1\r\nContent-Length: " + lookalike.length() + "\r\n\r\n" + lookalike;
        String first = HEAD + "03;name=value\r\nabc\r\n";
        String between = "0\r\nTrailer: 1\r\n\r\n" + fixed + "GET / HTTP/1.1\r\n\r\n" + HEAD;

        assertThat(split(first + LARGE + between + LARGE + "0\r\n\r\n", readBytes))
                .isEqualTo(first + DIVIDED + between + DIVIDED + "0\r\n\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Sec-WebSocket-Key: a", "Content-Length: many", "Transfer-Encoding: gzip", "A: b\r\n c"})
    void leavesAConnectionUnchangedAfterAnUnusualHeader(String header) {
        String input = "GET / HTTP/1.1\r\n" + header + "\r\n\r\n" + HEAD + LARGE;
        assertThat(split(input, 1000)).isEqualTo(input);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x\r\n", "ffffffffffffffff\r\n", "0"})
    void holdsNoInvalidOrEndlessSizeBack(String size) {
        String input = HEAD + size.repeat(20_000);
        assertThat(split(input, 1000)).isEqualTo(input);
    }
}
