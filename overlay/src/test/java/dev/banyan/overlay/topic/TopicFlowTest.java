package dev.banyan.overlay.topic;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublishingSubscriber;
import dev.banyan.overlay.SubscribeOptions;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import org.junit.jupiter.api.Test;

/** Topics with {@link Flow}. */
class TopicFlowTest extends SmallBufferTopic {
    private final class Recorder implements Flow.Subscriber<Delivery<String>> {
        final CompletableFuture<Void> ended = new CompletableFuture<>();
        Flow.Subscription subscription;

        Recorder() {
            topic.flowPublisher(SubscribeOptions.latest()).subscribe(this);
        }

        @Override
        public void onSubscribe(Flow.Subscription opened) {
            subscription = opened;
        }

        @Override
        public void onNext(Delivery<String> delivery) {
            if (delivery instanceof Delivery.Message<String> message) {
                received.add(message.value());
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            ended.complete(null);
        }
    }

    /** Emits from within {@code request}, as a synchronous publisher does. */
    private static final class Upstream implements Flow.Subscription {
        private final Iterator<String> items;
        private final Flow.Subscriber<String> subscriber;
        volatile int emitted;
        volatile boolean cancelled;

        Upstream(List<String> items, Flow.Subscriber<String> subscriber) {
            this.items = items.iterator();
            this.subscriber = subscriber;
            subscriber.onSubscribe(this);
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate") // calls are serial
        public void request(long count) {
            for (long i = 0; i < count && items.hasNext(); i++) {
                emitted++;
                subscriber.onNext(items.next());
            }
            if (!items.hasNext()) {
                subscriber.onComplete();
            }
        }

        @Override
        public void cancel() {
            cancelled = true;
        }
    }

    @Test
    void backPressureHoldsOnBothSidesAndNothingIsLost() {
        Recorder recorder = new Recorder();
        PublishingSubscriber<String> sink = topic.publisher().flowSubscriber();
        Upstream upstream = new Upstream(values, sink);
        assertThat(upstream.emitted).isLessThan(250);

        recorder.subscription.request(3);
        pumpUntil(() ->
                received.size() >= 3 && sink.completion().toCompletableFuture().isDone());
        Await.result(sink.completion(), SOON);
        assertThat(received).hasSize(3);
        assertThat(streams.incoming.get(0).delivered).isLessThan(5000);

        recorder.subscription.request(Long.MAX_VALUE);
        recorder.subscription.request(Long.MAX_VALUE);
        pumpUntil(() -> received.size() == values.size());
        assertThat(received).isEqualTo(values);
        assertThat(upstream.cancelled).isFalse();
    }

    @Test
    void theEndIsSignalledWithoutDemand() {
        Recorder left = new Recorder();
        Recorder refused = new Recorder();

        streams.incoming.get(0).listener.closed("the group was left", false);
        streams.incoming.get(1).listener.closed("there is no room", true);

        Await.result(left.ended, SOON);
        assertThatThrownBy(() -> Await.result(refused.ended, SOON)).hasMessageContaining("there is no room");
    }

    @Test
    void aRequestForNothingFailsTheSubscription() {
        Recorder recorder = new Recorder();

        recorder.subscription.request(0);

        assertThatThrownBy(() -> Await.result(recorder.ended, SOON)).hasCauseInstanceOf(IllegalArgumentException.class);
        assertThat(streams.incoming.get(0).cancelled).isTrue();
    }

    @Test
    void cancellingReleasesTheSubscriptionWithoutASignal() {
        Recorder recorder = new Recorder();

        recorder.subscription.cancel();
        recorder.subscription.request(-1);

        pumpUntil(() -> streams.incoming.get(0).cancelled);
        assertThat(recorder.ended).isNotDone();
    }

    @Test
    void aValueThatCannotBePublishedCancelsTheUpstream() {
        PublishingSubscriber<String> sink = topic.publisher().flowSubscriber();

        Upstream upstream = new Upstream(List.of("x".repeat(65 << 20), "next"), sink);

        assertThatThrownBy(() -> Await.result(sink.completion(), SOON))
                .hasMessageContaining("banyan.topic.message-limit");
        assertThat(upstream.cancelled).isTrue();
        assertThat(streams.outgoing.get(0).closed).isTrue();
    }

    @Test
    void closingThePublisherCancelsAWaitingUpstreamAndASecondOneIsRefused() {
        Publisher<String> publisher = topic.publisher();
        PublishingSubscriber<String> sink = publisher.flowSubscriber();
        Upstream first = new Upstream(values, sink);
        assertThat(new Upstream(values, sink).cancelled).isTrue();

        publisher.closeAsync();
        pumpUntil(
                () -> first.cancelled && sink.completion().toCompletableFuture().isDone());

        assertThatThrownBy(() -> Await.result(sink.completion(), SOON)).hasMessageContaining("it is closed");
    }

    @Test
    void aFailureOfTheUpstreamIsReportedAfterItsItemsArePublished() {
        topic.onMessage(message -> received.add(message.value()));
        PublishingSubscriber<String> sink = topic.publisher().flowSubscriber();
        SubmissionPublisher<String> upstream = new SubmissionPublisher<>(Runnable::run, 16);
        upstream.subscribe(sink);

        upstream.submit("one");
        upstream.closeExceptionally(new IllegalStateException("no disk"));
        pumpUntil(() ->
                received.size() == 1 && sink.completion().toCompletableFuture().isDone());

        assertThatThrownBy(() -> Await.result(sink.completion(), SOON)).hasRootCauseMessage("no disk");
    }
}
