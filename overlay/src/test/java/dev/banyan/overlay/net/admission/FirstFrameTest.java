package dev.banyan.overlay.net.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class FirstFrameTest {
    private static final ByteString HEADER = ByteString.fromInts('A', 'K', 'K', 'A', 1, 0x81, 1, 0, 0);
    private static final int FRAME_BYTES = 0x181;

    @Test
    void isCompleteWithItsLastByte() {
        ByteString input = HEADER.concat(ByteString.fromArray(new byte[FRAME_BYTES]));
        for (int size = 1; size < input.size(); size++) {
            assertThat(FirstFrame.of(input.take(size), FRAME_BYTES)).isEqualTo(FirstFrame.INCOMPLETE);
        }
        assertThat(FirstFrame.of(input, FRAME_BYTES)).isEqualTo(FirstFrame.COMPLETE);
    }

    @Test
    void isInvalidIfTooLongOrOfAnotherProtocol() {
        assertThat(FirstFrame.of(HEADER, FRAME_BYTES - 1)).isEqualTo(FirstFrame.INVALID);
        assertThat(FirstFrame.of(ByteString.fromInts(0x16, 3, 3), 1 << 20)).isEqualTo(FirstFrame.INVALID);
        assertThat(FirstFrame.of(ByteString.fromString("GET / HTTP/1.1"), 1 << 20))
                .isEqualTo(FirstFrame.INVALID);
    }
}
