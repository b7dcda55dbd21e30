package dev.banyan.bench.live.fanout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.live.MessageLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublisherTest {
    private static final int AHEAD_MAX = 10;

    @TempDir
    private Path directory;

    private Positions positions;
    private final Counter peer = new Counter();
    private Publisher publisher;

    /** Takes every message at once; who subscribes tells its position by itself. */
    private static class Counter implements Peer {
        final AtomicLong published = new AtomicLong();
        volatile boolean flushed;

        @Override
        public JsonNode open(Setup setup, JsonNode publisher, Receiver receiver) {
            return JsonTrees.object();
        }

        @Override
        public void connect(List<JsonNode> all) {}

        @Override
        public void publish(ByteBuffer message) throws IOException {
            flushed = false;
            published.incrementAndGet();
        }

        @Override
        public void flush() {
            flushed = true;
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void open() throws IOException {
        positions = Positions.open(directory.resolve("positions"), 2);
        publisher = new Publisher(peer, MessageLayout.BYTES_MIN, positions);
    }

    @Test
    void staysWithinItsWindowOfTheSlowestSubscriber() throws Exception {
        publisher.start(new Pace(0, AHEAD_MAX));
        // It sends what is gathered before it waits: the subscribers would else wait for it.
        await().until(() -> peer.published.get() == AHEAD_MAX && peer.flushed);

        positions.set(0, 7);
        positions.set(1, 3);
        await().until(() -> peer.published.get() == 3 + AHEAD_MAX && peer.flushed);

        assertThat(publisher.stop()).isEqualTo(3 + AHEAD_MAX);
    }

    @Test
    void anotherProcessSeesThePositions() throws IOException {
        Positions elsewhere = Positions.open(directory.resolve("positions"), 2);
        elsewhere.set(0, 5);
        elsewhere.set(1, 9);

        assertThat(positions.slowest()).isEqualTo(5);
    }

    @Test
    void goesOnWithoutAWindow() throws Exception {
        publisher.start(new Pace(0, 0));
        await().until(() -> peer.published.get() > 100L * AHEAD_MAX);

        assertThat(publisher.stop()).isEqualTo(peer.published.get());
    }

    @Test
    void tellsWhatEndedIt() throws Exception {
        Publisher failing = new Publisher(
                new Counter() {
                    @Override
                    public void publish(ByteBuffer message) throws IOException {
                        throw new IOException("the line is cut");
                    }
                },
                MessageLayout.BYTES_MIN,
                positions);
        failing.start(new Pace(0, 0));

        await().untilAsserted(() -> assertThatThrownBy(failing::throwIfFailed).hasMessage("the line is cut"));
        assertThatThrownBy(failing::stop).hasMessage("the line is cut");
    }
}
