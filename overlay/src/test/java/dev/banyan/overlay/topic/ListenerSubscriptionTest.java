package dev.banyan.overlay.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.text.CapturedLog;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import dev.banyan.overlay.group.events.EventHub;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subscriptions with a listener. The test is the event loop: bytes move when it says so. */
class ListenerSubscriptionTest {
    private static final StreamId REMOTE = new StreamId("news", new NodeId("b", 3, "h:1"), 1);
    private static final Delivery.Gap<String> LOST_AFTER_FIRST =
            new Delivery.Gap<>(DeliveryDecoder.publisherOf(REMOTE), 2, 1, Delivery.Gap.Reason.RELEASED);

    @RegisterExtension
    final CapturedLog log = new CapturedLog(ListenerSubscription.class);

    @RegisterExtension
    final CapturedLog readerLog = new CapturedLog(SubscriptionReader.class);

    private final ManualRuntime runtime = new ManualRuntime();
    private final FakeStreams streams = new FakeStreams(1, 700);
    private final List<Object> told = new CopyOnWriteArrayList<>();

    @AfterEach
    void endStreams() {
        streams.end();
    }

    private Topics topics(String... settings) {
        return new Topics(
                "g", streams, ManualRuntime.settings(settings), runtime.runtime(), OnlyMember.A, Optional.empty());
    }

    private <T> Topic<T> topic(TopicCodec<T> codec, String... settings) {
        return topics(settings).topic("news", codec);
    }

    /** Starts a stream in the first subscription, and delivers messages. */
    private SubscriberListener receive(StreamId stream, String... messages) {
        SubscriberListener loop = streams.incoming.getFirst().listener;
        loop.started(stream, StreamPosition.START, 1);
        Stream.of(messages).forEach(text -> loop.delivered(stream, Unpooled.wrappedBuffer(Frames.message(text))));
        return loop;
    }

    private void pumpUntil(BooleanSupplier condition) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            streams.pump();
            runtime.tell();
            return condition.getAsBoolean();
        });
    }

    private void note(Delivery<?> delivery) {
        told.add(delivery instanceof Delivery.Message<?> message ? message.value() : delivery);
    }

    private static CompletionException failure(Subscription subscription) {
        try {
            subscription.ended().toCompletableFuture().join();
        } catch (CompletionException e) {
            return e;
        }
        throw new AssertionError("it has not failed");
    }

    @Test
    void aListenerIsToldAllInOrderAndThatItEnds() {
        Topic<String> topic = topic(TopicCodec.text(), "banyan.topic.subscriber-buffer = 4 KiB");
        Subscription subscription = topic.listen(SubscribeOptions.latest(), this::note);
        Publisher<String> publisher = topic.publisher();
        for (int i = 0; i < 2000; i++) {
            assertThat(publisher.tryPublish("message " + i)).isTrue();
        }
        pumpUntil(() -> told.size() == 2000);
        for (int i = 0; i < 2000; i++) {
            assertThat(told.get(i)).isEqualTo("message " + i);
        }
        assertThat(subscription.ended().toCompletableFuture()).isNotDone();
        streams.incoming.get(0).listener.closed("the group was left", false);
        pumpUntil(() -> subscription.ended().toCompletableFuture().isDone());
        subscription.ended().toCompletableFuture().join();
    }

    @Test
    @Tag("long")
    void aListenerThatBlocksHoldsUpOnlyWhatItsBufferDoesNotTake() throws InterruptedException {
        Topic<byte[]> topic = topic(TopicCodec.bytes(), "banyan.topic.subscriber-buffer = 8 KiB");
        CountDownLatch goOn = new CountDownLatch(1);
        topic.listen(SubscribeOptions.latest(), delivery -> {
            try {
                goOn.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            note(delivery);
        });
        topic.listen(SubscribeOptions.latest(), this::note);
        Publisher<byte[]> publisher = topic.publisher();
        for (int i = 0; i < 100; i++) {
            publisher.tryPublish(new byte[1000]);
        }
        pumpUntil(() -> told.size() == 100);
        assertThat(streams.incoming.get(0).delivered).isLessThanOrEqualTo(8 * 1024 + 2 * 1012);
        goOn.countDown();
        pumpUntil(() -> told.size() == 200);
    }

    @Test
    void aCancelledSubscriptionEndsWithoutWhatItHasNotTold() {
        Topic<String> topic = topic(TopicCodec.text());
        Subscription subscription = topic.listen(SubscribeOptions.latest(), this::note);
        topic.publisher().tryPublish("one");
        pumpUntil(() -> told.size() == 1);
        subscription.cancel();
        subscription.cancel();
        subscription.ended().toCompletableFuture().join();
        assertThat(streams.incoming.get(0).cancelled).isTrue();
        topic.publisher().tryPublish("two");
        streams.pump();
        assertThat(told).containsExactly("one");
    }

    @Test
    void anErrorOfAListenerEndsItsSubscriptionAlone() {
        Topic<String> topic = topic(TopicCodec.text());
        Subscription failing = topic.listen(SubscribeOptions.latest(), delivery -> {
            throw new AssertionError("no disk");
        });
        topic.listen(SubscribeOptions.latest(), this::note);
        topic.publisher().tryPublish("one");
        pumpUntil(
                () -> told.size() == 1 && failing.ended().toCompletableFuture().isDone());
        assertThat(failure(failing)).hasRootCauseMessage("no disk");
        assertThat(streams.incoming.get(0).cancelled).isTrue();
        assertThat(streams.incoming.get(1).cancelled).isFalse();
    }

    @Test
    void aValueThatCannotBeDecodedIsToldAsAGap() {
        topic(TopicCodec.json(Integer.class)).listen(SubscribeOptions.latest(), this::note);
        StreamId stream = new StreamId("news", FakeStreams.NODE, 4);
        FakeStreams.FakeIncoming incoming = streams.incoming.get(0);
        incoming.listener.started(stream, StreamPosition.START, 1);
        incoming.listener.delivered(
                stream,
                Unpooled.wrappedBuffer(
                        Frames.together(Frames.message("1"), Frames.message("no number"), Frames.message("3"))));
        await().until(() -> told.size() == 3);
        assertThat(told)
                .containsExactly(
                        1,
                        new Delivery.Gap<>(DeliveryDecoder.publisherOf(stream), 2, 2, Delivery.Gap.Reason.UNDECODABLE),
                        3);
    }

    @Test
    void aSubscriptionThatIsRefusedTellsWhy() {
        Subscription subscription = topic(TopicCodec.text()).listen(SubscribeOptions.latest(), this::note);
        streams.incoming.get(0).listener.closed("there is no room", true);
        pumpUntil(() -> subscription.ended().toCompletableFuture().isDone());
        assertThat(failure(subscription)).hasMessageContaining("topic news").hasMessageContaining("there is no room");
        assertThat(subscription.ready().toCompletableFuture()).isCompletedExceptionally();
    }

    @Test
    void anEventLoopListenerRunsOnTheDeliveringThreadAndMayPublish() {
        Topic<String> topic = topic(TopicCodec.text(), "banyan.topic.subscriber-buffer = 4 KiB");
        Publisher<String> publisher = topic.publisher();
        Thread loop = Thread.currentThread();
        topic.onMessageInEventLoop(
                SubscribeOptions.latest(),
                message -> {
                    told.add(Thread.currentThread() == loop ? message.value() : "another thread");
                    if (told.size() < 1000) {
                        publisher.tryPublish("message " + told.size());
                    }
                },
                told::add);

        publisher.tryPublish("message 0");
        for (int turn = 0; turn < 100_000 && told.size() < 1000; turn++) {
            streams.pump();
        }

        assertThat(told)
                .isEqualTo(
                        IntStream.range(0, 1000).mapToObj(i -> "message " + i).toList());
    }

    @Test
    void anErrorOfAnEventLoopListenerEndsItsSubscriptionOnAnotherThread() {
        Topic<String> topic = topic(TopicCodec.text());
        Subscription subscription = topic.onMessageInEventLoop(
                SubscribeOptions.latest(),
                message -> {
                    throw new AssertionError("no disk");
                },
                told::add);
        CompletableFuture<Thread> endedOn = subscription
                .ended()
                .handle((done, failure) -> Thread.currentThread())
                .toCompletableFuture();

        topic.publisher().tryPublish("one");
        pumpUntil(() -> {
            told.add(Thread.currentThread());
            return endedOn.isDone();
        });

        assertThat(told).doesNotContain(endedOn.join());
        assertThat(failure(subscription)).hasRootCauseMessage("no disk");
        assertThat(streams.incoming.get(0).cancelled).isTrue();
    }

    @Test
    void messagesAndGapsGoToTheirOwnListeners() {
        topic(TopicCodec.json(Integer.class))
                .onMessage(
                        SubscribeOptions.latest(),
                        message -> told.add(message.value()),
                        gap -> told.add("gap at " + gap.from()));
        StreamId stream = new StreamId("news", FakeStreams.NODE, 4);
        SubscriberListener loop = streams.incoming.get(0).listener;

        loop.started(stream, StreamPosition.START, 1);
        loop.delivered(
                stream,
                Unpooled.wrappedBuffer(
                        Frames.together(Frames.message("1"), Frames.message("no number"), Frames.message("3"))));

        await().pollInterval(Duration.ofMillis(1)).until(() -> told.size() == 3);
        assertThat(told).containsExactly(1, "gap at 2", 3);
    }

    @Test
    void anInterruptionReachesTheGapListenerAsAnEmptyGap() {
        topic(TopicCodec.text()).onMessage(SubscribeOptions.latest(), this::note, this::note);

        streams.incoming.get(0).listener.interrupted();

        pumpUntil(() -> !told.isEmpty());
        assertThat((Delivery.Gap<?>) told.get(0))
                .matches(gap -> gap.marksInterruption() && gap.to() - gap.from() + 1 == 0);
    }

    @Test
    void aLostPublisherReachesTheGapListenerAsAnInterruption() {
        topic(TopicCodec.text()).onMessage(SubscribeOptions.latest(), this::note, this::note);

        receive(REMOTE, "one").ended(REMOTE, EndCause.LOST);

        pumpUntil(() -> told.size() == 2);
        assertThat(told).containsExactly("one", LOST_AFTER_FIRST);
        assertThat(LOST_AFTER_FIRST.marksInterruption()).isTrue();
        assertThat(LOST_AFTER_FIRST.sparesStoredMessages()).isFalse();
    }

    @Test
    void aLostPublisherReachesTheGapListenerOfAPatternWithItsTopic() {
        topics().matching(">", TopicCodec.text())
                .onMessage(ListenOptions.latest(), (_, _) -> {}, (topic, gap) -> told.addAll(List.of(topic, gap)));

        receive(REMOTE, "one").ended(REMOTE, EndCause.LOST);

        pumpUntil(() -> !told.isEmpty());
        assertThat(told).containsExactly("news", LOST_AFTER_FIRST);
    }

    @Test
    void aLostPublisherReachesTheErrorHandler() {
        ListenOptions options = ListenOptions.latest().onError((_, e) -> told.add(((OverlayException) e).reason()));
        topic(TopicCodec.text()).onMessage(options, this::note);

        receive(REMOTE, "one").ended(REMOTE, EndCause.LOST);

        pumpUntil(() -> told.size() == 2);
        assertThat(told).containsExactly("one", OverlayException.Reason.MESSAGES_MISSED);
    }

    @Test
    void aLostPublisherThatNothingHandlesIsLoggedAndEndsNoSubscription() {
        topic(TopicCodec.text()).onMessage(this::note);

        receive(REMOTE, "one").ended(REMOTE, EndCause.LOST);
        receive(new StreamId("news", REMOTE.publisher(), 2), "two");

        pumpUntil(() -> told.size() == 2);
        assertThat(log.ofAllThreads()).singleElement().asString().contains("WARN", "b#3/1, which was lost");
    }

    @Test
    void theCauseOfAnUndecodableValueIsLoggedAndReachesTheErrorHandler() {
        ListenOptions options = ListenOptions.latest().onError((_, error) -> told.add(error));
        topic(TopicCodec.json(Integer.class)).onMessage(options, this::note);

        receive(REMOTE, "\"twelve\"");

        pumpUntil(() -> !told.isEmpty());
        assertThat((Exception) told.getFirst()).rootCause().hasMessageContaining("twelve");
        assertThat(readerLog.ofAllThreads()).singleElement().asString().contains("topic news", "twelve");
    }

    @Test
    void anExceptionForAMessageIsLoggedAndTheSubscriptionContinues() {
        topic(TopicCodec.text()).onMessage(message -> told.add(Integer.parseInt(message.value())));

        receive(REMOTE, "one", "2");

        pumpUntil(() -> !told.isEmpty());
        assertThat(told).containsExactly(2);
        assertThat(log.ofAllThreads()).singleElement().asString().contains("message 1 of publisher b#3/1");
    }

    @Test
    void anExceptionForAMessageEndsASubscriptionWithACursor() {
        Subscription subscription = topic(TopicCodec.text())
                .onMessage(ListenOptions.latest().withCursor(), message -> told.add(Integer.parseInt(message.value())));

        receive(REMOTE, "one", "2");

        assertThat(failure(subscription)).hasRootCauseInstanceOf(NumberFormatException.class);
        assertThat(told).isEmpty();
    }

    @Test
    void anExceptionOfTheGapListenerEndsTheSubscription() {
        Subscription subscription = topic(TopicCodec.text()).onMessage(SubscribeOptions.latest(), this::note, _ -> {
            throw new IllegalStateException("cannot reload");
        });

        receive(REMOTE).ended(REMOTE, EndCause.LOST);

        assertThat(failure(subscription)).hasRootCauseMessage("cannot reload");
    }

    @Test
    void ownMessagesAreOmittedOnRequestWithoutAGap() {
        topic(TopicCodec.text()).onMessage(ListenOptions.latest().withoutOwnMessages(), this::note, this::note);

        receive(new StreamId("news", FakeStreams.NODE, 1), "own");
        receive(REMOTE, "foreign");

        pumpUntil(() -> !told.isEmpty());
        assertThat(told).containsExactly("foreign");
    }

    @Test
    void listenersRunWithTheClassLoaderOfTheirSubscriber() {
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        ClassLoader billing = new ClassLoader("billing", own) {};
        Consumer<Object> noteLoader = _ -> told.add(Thread.currentThread().getContextClassLoader());
        Topic<String> topic = topic(TopicCodec.text());
        EventHub<String> events = new EventHub<>(1, null, _ -> {});
        thread.setContextClassLoader(billing);
        try {
            topic.onMessage(noteLoader);
            topic.onMessageInEventLoop(SubscribeOptions.latest(), noteLoader, noteLoader);
            events.listen("events", noteLoader);
        } finally {
            thread.setContextClassLoader(own);
        }

        topic.publisher().tryPublish("one");
        events.publish("one");

        pumpUntil(() -> told.size() == 3);
        assertThat(told).containsOnly(billing);
    }
}
