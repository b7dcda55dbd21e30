package dev.banyan.overlay.engine.live;

import static dev.banyan.overlay.engine.live.LiveFrameSamples.LONG_STREAM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class LiveLogsTest {
    @Test
    void aLogThatStartsWithinAMessageFindsTheBoundariesAfterIt() {
        LiveLogs logs = new LiveLogs(LiveFrameSamples.HEAP);
        logs.begin(LONG_STREAM, 992, new StreamPosition(7, 1000));

        logs.append(LONG_STREAM, Unpooled.copyInt(Integer.MAX_VALUE));
        logs.append(
                LONG_STREAM,
                Unpooled.copyInt(Integer.MAX_VALUE, Integer.BYTES).writeLong(0).writeInt(1));

        assertThat(logs.scanner(LONG_STREAM).lastBoundary()).isEqualTo(new StreamPosition(8, 1016));
        logs.discardAll();
    }
}
