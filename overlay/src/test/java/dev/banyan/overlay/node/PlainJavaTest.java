package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Await;
import dev.banyan.overlay.BlockingPublisher;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.ReceivedFile;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.StateChange;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.node.member.CoreFault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes are used without a Pekko import, as an application would. Each test has its own group. */
@Tag("long")
class PlainJavaTest {
    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static int groups;

    private Group a;
    private Group b;
    private Path inbox;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory)
                .startAll(List.of("a", "b"), settings -> settings.with("banyan.bulk.spool.limit", "2 MiB"));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @BeforeEach
    void join() throws IOException {
        String name = "group-" + groups++;
        a = nodes.node("a").join(name, SOON);
        b = nodes.node("b").join(name, SOON);
        inbox = Files.createDirectory(directory.resolve(name));
        b.receiveInto(inbox);
        await().pollInterval(Duration.ofMillis(10)).until(() -> a.members().size() == 2);
        a.waitForMembers(2, ChronoUnit.FOREVER.getDuration());
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return queue.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    @Test
    @Tag("smoke")
    void aTopicAFileAndStateReachTheOtherNode() throws Exception {
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        BlockingQueue<ReceivedFile> files = new LinkedBlockingQueue<>();
        BlockingQueue<StateChange<String>> changes = new LinkedBlockingQueue<>();
        List<TransferProgress> progress = new CopyOnWriteArrayList<>();
        b.topic("news", TopicCodec.text())
                .onMessage(message -> messages.add(message.value()))
                .waitUntilReady(SOON);
        Subscription onFiles = b.onReceived(files::add);
        Subscription onChanges = b.state("load", TopicCodec.text()).onChange(changes::add);
        Subscription onEvents = b.onEvent(event -> {});

        try (BlockingPublisher<String> news = a.topic("news", TopicCodec.text())
                .blockingPublisher(PublisherOptions.defaults().withAck(Ack.ALL))) {
            news.waitForSubscribers(1, SOON);
            assertThat(news.publishAndWait("hello").members()).isEqualTo(1);
        }
        assertThat(next(messages)).isEqualTo("hello");

        Transfer transfer = a.send("data", new ByteArrayInputStream(bytes(700_001)), SendOptions.defaults());
        Subscription onProgress = transfer.onProgress(progress::add);
        assertThat(transfer.waitFor(SOON).verified()).isEqualTo(1);
        assertThat(next(files).path()).hasBinaryContent(bytes(700_001));
        Await.result(onProgress.ended(), SOON);
        assertThat(progress).doesNotHaveDuplicates().last().matches(last -> last.done() && last.verified() == 1);

        StateTable<String> load = a.state("load", TopicCodec.text());
        load.put("low", SOON);
        assertThat(next(changes).now().orElseThrow().value()).isEqualTo("low");
        Await.result(load.remove(), SOON);
        assertThat(next(changes)).isEqualTo(new StateChange<>("a", Optional.empty()));

        Await.result(b.leave(), SOON);
        List.of(onFiles, onChanges, onEvents).forEach(subscription -> Await.result(subscription.ended(), SOON));
    }

    @Test
    void anEventLoopListenerMayPublishAndMustNotBlock() throws Exception {
        BlockingQueue<String> replies = new LinkedBlockingQueue<>();
        a.topic("pong", TopicCodec.text())
                .onMessage(message -> replies.add(message.value()))
                .waitUntilReady(SOON);
        Publisher<String> pong = b.topic("pong", TopicCodec.text()).publisher();
        BlockingPublisher<String> blocking = b.topic("pong", TopicCodec.text()).blockingPublisher();
        StateTable<String> table = b.state("load", TopicCodec.text());
        List<Runnable> calls = List.of(
                () -> blocking.publish("blocked"),
                () -> table.put("blocked", SOON),
                () -> Await.result(b.tree(), SOON),
                nodes.node("b")::close);
        b.topic("ping", TopicCodec.text())
                .onMessageInEventLoop(
                        SubscribeOptions.latest(),
                        message -> {
                            for (Runnable call : calls) {
                                try {
                                    call.run();
                                    pong.tryPublish("returned");
                                } catch (IllegalStateException e) {
                                    pong.tryPublish(e.getMessage());
                                }
                            }
                        },
                        gap -> {})
                .waitUntilReady(SOON);

        a.topic("ping", TopicCodec.text()).publisher().tryPublish("ping");

        for (String method : List.of("BlockingPublisher.publish", "StateTable.put", "Await.result", "Overlay.close")) {
            assertThat(next(replies)).startsWith(method + " blocks and must not be called on the event loop");
        }
        assertThat(table.all()).isEmpty();
    }

    @Test
    void anInputStreamThatFailsOrIsTooLongIsStoredNowhere() {
        for (int count : new int[] {10, 2 << 20}) {
            InputStream broken =
                    new SequenceInputStream(new ByteArrayInputStream(bytes(count)), new PipedInputStream());
            assertThatThrownBy(() -> a.send("broken", broken, SendOptions.defaults()))
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("the input failed")
                    .hasRootCauseInstanceOf(IOException.class);
        }
        assertThatThrownBy(() -> a.send("long", new ByteArrayInputStream(bytes(3 << 20)), SendOptions.defaults()))
                .hasMessageContaining("banyan.bulk.spool.limit");

        assertThat(a.send(
                                "empty",
                                InputStream.nullInputStream(),
                                SendOptions.defaults().allowing(SendOptions.Allow.EMPTY))
                        .waitFor(SOON)
                        .verified())
                .isEqualTo(1);
        assertThat(inbox.resolve("empty")).isEmptyFile();
        assertThat(inbox.resolve("broken")).doesNotExist();
        assertThat(inbox.resolve("long")).doesNotExist();
    }

    @Test
    void theBytesOfAnInputStreamAreRelayedWhileItsProducerPauses() {
        InputStream input = new ByteArrayInputStream(bytes(300_000)) {
            @Override
            public synchronized int read(byte[] into, int from, int length) {
                if (available() == 0) {
                    await().until(() -> !b.transfers().isEmpty());
                }
                return super.read(into, from, length);
            }
        };

        assertThat(a.send("paused", input, SendOptions.defaults()).waitFor(SOON).verified())
                .isEqualTo(1);
        assertThat(inbox.resolve("paused")).hasBinaryContent(bytes(300_000));
    }

    @Test
    void aTimeoutDescribesTheStateAndTheTransferContinues() {
        Transfer slow = a.send("slow", new ByteArrayInputStream(bytes(2 << 20)), Nodes.SLOWLY);

        assertThatThrownBy(() -> slow.waitFor(Duration.ofMillis(1)))
                .hasMessageContainingAll("timed out after 1 ms", "0 of ", slow.id());
        assertThatThrownBy(() -> a.waitForMembers(3, Duration.ofMillis(50))).hasMessageContaining("of 3 members");
        slow.limit(0);
        assertThat(slow.waitFor(SOON).verified()).isEqualTo(1);
    }

    @Test
    void listenersSurviveAnInternalErrorOfTheGroup() {
        List<OverlayEvent> events = new CopyOnWriteArrayList<>();
        List<String> values = new CopyOnWriteArrayList<>();
        b.onEvent(events::add);
        b.state("load", TopicCodec.text()).onChange(change -> change.now().ifPresent(now -> values.add(now.value())));

        CoreFault.in(b, "a fault");
        await().until(() -> events.stream().anyMatch(OverlayEvent.ParentChanged.class::isInstance));
        a.state("load", TopicCodec.text()).put("after", SOON);

        await().until(() -> values.contains("after"));
    }
}
