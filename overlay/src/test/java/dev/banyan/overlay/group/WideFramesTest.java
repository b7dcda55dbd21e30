package dev.banyan.overlay.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class WideFramesTest {
    private final WideFrames frames = new WideFrames();

    private static byte[] message(long number, int bytes) {
        return ByteBuffer.allocate(bytes).putLong(number).array();
    }

    @Test
    void eachMessageGoesOnOnceWhateverWayItComesBack() throws IOException {
        assertThat(frames.shouldRelay(message(1, 100))).isTrue();
        assertThat(frames.shouldRelay(message(2, 100))).isTrue();
        assertThat(frames.shouldRelay(message(1, 100))).isFalse();
    }

    @Test
    void aLongMessageEndsHere() throws IOException {
        assertThat(frames.shouldRelay(message(1, WideFrames.BYTES_MAX))).isTrue();
        assertThat(frames.shouldRelay(message(2, WideFrames.BYTES_MAX + 1))).isFalse();
    }

    @Test
    void aMessageWithoutANumberIsRefused() {
        assertThatThrownBy(() -> frames.shouldRelay(new byte[7])).isInstanceOf(IOException.class);
    }
}
