package dev.banyan.server.mirror.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class AwaitedRangeTest {
    private static final byte[] CONTENT = HttpMirrorFixture.bytes(HttpMirrorFixture.LARGE);

    /** Reads two bytes before the download arrives, and returns the rest. */
    private static byte[] restAfter(byte[] lead) throws IOException {
        PipedOutputStream download = new PipedOutputStream();
        try (InputStream range =
                new AwaitedRange(new PipedInputStream(download, CONTENT.length), () -> lead, Duration.ofMillis(10))) {
            try (download) {
                assertThat(range.readNBytes(2)).containsExactly(lead[0], lead[1]);
                download.write(CONTENT);
            }
            return range.readAllBytes();
        }
    }

    @Test
    void returnsTheOriginsBytesUntilTheDownloadArrives() throws IOException {
        assertThat(restAfter(Arrays.copyOf(CONTENT, AwaitedRange.LEAD_BYTES)))
                .isEqualTo(Arrays.copyOfRange(CONTENT, 2, CONTENT.length));
    }

    @Test
    void neverCombinesTwoVersions() {
        assertThatThrownBy(() -> restAfter(new byte[AwaitedRange.LEAD_BYTES])).hasMessageContaining("differs");
    }
}
