package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.PublishingSubscriber;
import dev.banyan.overlay.Receipt;
import dev.banyan.tree.config.NonBlockingThread;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * The application's reference to a {@link LivePublisher}, which {@link UnusedPublishers} closes once this object is
 * unreachable. The reachability fences keep that from happening during a call. Thread-safe.
 */
final class PublisherHandle<T> implements Publisher<T> {
    private final TopicWiring wiring;
    private final Supplier<LivePublisher<T>> opener;
    private final LivePublisher<T> publisher;
    private final AtomicBoolean takenByStream = new AtomicBoolean();
    private volatile boolean closed;

    /** @param opener opens this handle's publisher, and one for each further run of a sink or flow */
    PublisherHandle(TopicWiring wiring, Supplier<LivePublisher<T>> opener) {
        this.wiring = wiring;
        this.opener = opener;
        this.publisher = opener.get();
        wiring.unusedPublishers().closeWhenUnreachable(publisher, this);
    }

    @Override
    public PublisherId id() {
        return publisher.id();
    }

    @Override
    public CompletionStage<Receipt> publish(T value, Headers headers) {
        try {
            return publisher.publish(value, headers);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public boolean tryPublish(T value, Headers headers) {
        try {
            return publisher.offer(publisher.encode(value, headers), null);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public Sink<T, CompletionStage<Done>> sink() {
        return Sink.fromGraph(new PublisherSink<>(this::takeForStream));
    }

    @Override
    public Flow<T, Receipt, NotUsed> flow() {
        return Flow.fromGraph(new PublisherFlow<>(this::takeForStream));
    }

    @Override
    public PublishingSubscriber<T> flowSubscriber() {
        return new FlowSubscriber<>(takeForStream(), wiring.runtime().listeners());
    }

    /** Returns a publisher that the caller must close: this handle's the first time, and then a new one, unless this handle was closed. */
    private LivePublisher<T> takeForStream() {
        if (takenByStream.getAndSet(true) && !closed) {
            return opener.get();
        }
        try {
            wiring.unusedPublishers().forget(publisher);
            return publisher;
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    @SuppressWarnings("ReachabilityFenceUsage") // the action keeps this handle reachable while the stage is pending
    public CompletionStage<Done> awaitSubscribers(int count, Duration atMost) {
        CompletionStage<Done> reached = publisher.awaitSubscribers(count, atMost);
        reached.whenComplete((_, _) -> Reference.reachabilityFence(this));
        return reached;
    }

    @Override
    public CompletionStage<Done> closeAsync() {
        closed = true;
        return publisher.close();
    }

    @Override
    public void close() {
        NonBlockingThread.rejectBlocking("Publisher.close");
        closed = true;
        publisher.closeAndWait();
    }
}
