package dev.banyan.overlay.engine.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedMessagesTest {
    private static final StreamId STREAM = new StreamId("t", new NodeId("a", 1, "a:1"), 1);
    private static final int LARGE = 20_000;

    private final ReassemblyBudget budget = new ReassemblyBudget(LARGE, LARGE);
    private final LiveLogs logs = new LiveLogs(UnpooledByteBufAllocator.DEFAULT);

    private final class Reader implements SubscriberListener {
        final SharedMessages shared = new SharedMessages(this, budget);
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final List<byte[]> largeArrays = new ArrayList<>();

        void read(long from, int bytes) {
            shared.deliver(STREAM, logs, from, bytes);
        }

        @Override
        public void delivered(StreamId stream, ByteBuf bytes) {
            received.writeBytes(ByteBufUtil.getBytes(bytes));
            if (bytes.readableBytes() == LARGE && SharedMessages.canKeepArray(bytes)) {
                largeArrays.add(bytes.array());
            }
            bytes.release();
        }

        @Override
        public void ready() {}

        @Override
        public void started(StreamId stream, StreamPosition at, long fromNumber) {}

        @Override
        public void gap(StreamId stream, StreamPosition resume, GapReason reason) {}

        @Override
        public void ended(StreamId stream, EndCause cause) {}

        @Override
        public void closed(String reason, boolean failure) {}
    }

    @BeforeEach
    void beginLog() {
        logs.begin(STREAM, 0, StreamPosition.START);
    }

    @AfterEach
    void discardLog() {
        logs.discardAll();
    }

    private static byte[] messages(int... lengths) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int length : lengths) {
            byte[] message = new byte[length];
            new Random(all.size()).nextBytes(message);
            all.writeBytes(ByteBuffer.wrap(message)
                    .putInt(length - MessageFormat.HEADER_BYTES)
                    .array());
        }
        return all.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 13, 4096, 1 << 20})
    void subscribersShareEachLargeMessageHoweverTheStreamIsCut(int step) {
        byte[] stream = messages(12, LARGE, 100, 3 * LARGE, LARGE, 13);
        Reader first = new Reader();
        Reader second = new Reader();
        for (int at = 0; at < stream.length; at += step) {
            int bytes = Math.min(step, stream.length - at);
            logs.append(STREAM, Unpooled.copiedBuffer(stream, at, bytes));
            first.read(at, bytes);
            second.read(at, bytes);
            logs.release(STREAM, at + bytes - (Integer.BYTES - 1));
        }

        assertThat(first.received.toByteArray()).isEqualTo(stream);
        assertThat(second.received.toByteArray()).isEqualTo(stream);
        assertThat(first.largeArrays)
                .hasSize(2)
                .zipSatisfy(second.largeArrays, (one, other) -> assertThat(one).isSameAs(other));
    }

    @Test
    void anAssemblyIsChargedOnceUntilItIsCompleteOrAbandoned() {
        logs.append(STREAM, Unpooled.wrappedBuffer(messages(LARGE)));
        Reader first = new Reader();
        Reader second = new Reader();
        first.read(0, 100);
        second.read(0, 100);
        first.shared.restart(STREAM);
        assertThat(budget.heldBytes()).isEqualTo(LARGE);
        second.shared.close();
        assertThat(budget.heldBytes()).isZero();

        first.read(0, 100);
        assertThat(budget.heldBytes()).isEqualTo(LARGE);
        second.read(0, LARGE);
        assertThat(budget.heldBytes()).isZero();
        first.shared.close();
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void aMessageWithoutRoomIsPassedOnInFragments() {
        logs.append(STREAM, Unpooled.wrappedBuffer(messages(LARGE)));
        assertThat(budget.tryReserve(1, 1)).isTrue();
        Reader reader = new Reader();
        reader.read(0, 100);

        assertThat(reader.received.size()).isEqualTo(100);
        assertThat(budget.heldBytes()).isEqualTo(1);
    }

    @Test
    void creditCoversABegunMessageOnlyWhileTheListenerHasSomeLeft() {
        logs.append(STREAM, Unpooled.wrappedBuffer(messages(LARGE, LARGE)));
        Reader reader = new Reader();
        reader.read(0, 100);
        assertThat(reader.shared.credit(100)).isEqualTo(LARGE + 100);

        reader.read(100, LARGE);
        assertThat(reader.shared.credit(100)).isLessThanOrEqualTo(LARGE + 100);
        assertThat(reader.shared.credit(LARGE + 100)).isEqualTo(2 * LARGE + 100);
    }

    @Test
    void aGapDropsTheBegunMessageAndReturnsItsCredit() {
        logs.append(STREAM, Unpooled.wrappedBuffer(messages(LARGE, 50)));
        Reader reader = new Reader();
        reader.read(0, 100);
        reader.shared.restart(STREAM);
        reader.read(LARGE, 50);

        assertThat(reader.received.size()).isEqualTo(50);
        assertThat(reader.shared.credit(100)).isEqualTo(200);
    }
}
