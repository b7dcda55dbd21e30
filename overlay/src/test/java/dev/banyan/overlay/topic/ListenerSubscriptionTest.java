package dev.banyan.overlay.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Subscriptions with a listener. The test is the event loop: bytes move when it says so. */
class ListenerSubscriptionTest {
    private final ManualRuntime runtime = new ManualRuntime();
    private final FakeStreams streams = new FakeStreams(1, 700);
    private final List<Object> told = new CopyOnWriteArrayList<>();

    @AfterEach
    void endStreams() {
        streams.end();
    }

    private <T> Topic<T> topic(TopicCodec<T> codec, String... settings) {
        return new Topics(
                        "g",
                        streams,
                        ManualRuntime.settings(settings),
                        runtime.runtime(),
                        OnlyMember.A,
                        Optional.empty())
                .topic("news", codec);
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
    void whatAListenerThrowsEndsItsSubscriptionAlone() {
        Topic<String> topic = topic(TopicCodec.text());
        Subscription failing = topic.listen(SubscribeOptions.latest(), delivery -> {
            throw new IllegalStateException("no disk");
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
    void anEventLoopListenerThatThrowsEndsItsSubscriptionOnAnotherThread() {
        Topic<String> topic = topic(TopicCodec.text());
        Subscription subscription = topic.onMessageInEventLoop(
                SubscribeOptions.latest(),
                message -> {
                    throw new IllegalStateException("no disk");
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
}
