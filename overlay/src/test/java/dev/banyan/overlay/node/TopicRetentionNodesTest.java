package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.SlowPolicy;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many publishers on real nodes: what is retained of them, and what it costs. */
class TopicRetentionNodesTest {
    private static final int BATCH = 100;
    private static final long MIB = 1 << 20;

    /** The longest name makes the list of retained streams larger than a link accepts at once. */
    private static final String TOPIC = "n".repeat(200);

    @TempDir
    Path directory;

    private Nodes nodes;
    private Nodes.Party party;

    @BeforeEach
    void start() {
        nodes = new Nodes(directory)
                .startAll(List.of("a", "b"), s -> s.with("banyan.live.report-bytes-per-second", "16 MiB"));
        party = nodes.party("live", "a", "b");
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Topic<byte[]> topic(String node) {
        return party.at(node).topic(TOPIC, TopicCodec.bytes());
    }

    private AtomicInteger count(SubscribeOptions options) {
        AtomicInteger messages = new AtomicInteger();
        topic("b")
                .listen(options.withSlowPolicy(SlowPolicy.BLOCK), delivery -> {
                    if (delivery instanceof Delivery.Message) {
                        messages.incrementAndGet();
                    }
                })
                .waitUntilReady(SOON);
        return messages;
    }

    private void publishOnceEach(int publishers, int bytes, Ack ack) {
        for (int done = 0; done < publishers; done += BATCH) {
            List<CompletionStage<Receipt>> receipts = new ArrayList<>();
            for (int i = 0; i < Math.min(BATCH, publishers - done); i++) {
                Publisher<byte[]> publisher =
                        topic("a").publisher(PublisherOptions.defaults().withAck(ack));
                receipts.add(publisher.publish(new byte[bytes]));
                publisher.closeAsync();
            }
            receipts.forEach(receipt -> Await.result(receipt, SOON));
        }
    }

    private long memoryWhenIdle() {
        for (String node : List.of("a", "b")) {
            await().until(() -> Await.result(party.at(node).topicStats(), SOON).streams() == 0);
        }
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
                + Math.max(0, PlatformDependent.usedDirectMemory())
                + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum();
    }

    @Test
    @Tag("long")
    void aBlockingSubscriberGetsTheLargeMessagesOfManyPublishers() {
        AtomicInteger messages = count(SubscribeOptions.latest());

        publishOnceEach(24, 3_900_000, Ack.ALL);

        await().untilAsserted(() -> assertThat(messages).hasValue(24));
    }

    @Test
    @Tag("extended")
    void aLateSubscriberGetsThousandsOfClosedStreams() {
        publishOnceEach(9000, 100, Ack.SENT);

        AtomicInteger messages = count(SubscribeOptions.earliest());

        await().untilAsserted(() -> assertThat(messages).hasValue(9000));
    }

    @Test
    @Tag("extended")
    void fiftyThousandPublishersLeaveMemoryAndTheStreamTableLevel() {
        AtomicInteger messages = count(SubscribeOptions.latest());
        publishOnceEach(15_000, 100, Ack.ALL);
        long before = memoryWhenIdle();

        publishOnceEach(35_000, 100, Ack.ALL);

        assertThat(memoryWhenIdle()).isLessThan(before + 4 * MIB);
        await().untilAsserted(() -> assertThat(messages).hasValue(50_000));
    }
}
