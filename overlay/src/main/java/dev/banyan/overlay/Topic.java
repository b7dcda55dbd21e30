package dev.banyan.overlay;

import java.util.function.Consumer;
import org.apache.pekko.stream.javadsl.Source;

/**
 * What is said in a group under one name, by any number of members to any number of members. All members that use it must use the same
 * codec. All methods may be called from any thread.
 *
 * <pre>{@code
 * Topic<String> news = group.topic("news", TopicCodec.text());
 * news.subscribe().runWith(Sink.foreach(System.out::println), system); // or, without a stream:
 * news.listen(SubscribeOptions.latest(), System.out::println);
 *
 * Publisher<String> publisher = news.publisher(PublisherOptions.defaults().withAck(Ack.ALL));
 * publisher.awaitSubscribers(1, Duration.ofMinutes(1)).toCompletableFuture().join(); // earlier messages reach nobody
 * publisher.publish("hello").thenAccept(receipt -> System.out.println("all " + receipt.members() + " have it"));
 * Source.from(lines).runWith(publisher.sink(), system);
 * }</pre>
 *
 * @param <T> the values
 */
public interface Topic<T> {
    /** The topic's name, unique in its group. */
    String name();

    /** Opens a publisher whose messages are done when they are sent. */
    Publisher<T> publisher();

    /**
     * Opens a publisher: what it says is numbered from 1 and kept in order. It costs this node and others some memory until it is
     * closed.
     *
     * @throws OverlayException if the options name a receiver that stands for no member
     */
    Publisher<T> publisher(PublisherOptions options);

    /** Subscribes from now on; {@link Subscription#ready} and {@link Publisher#awaitSubscribers} tell when all others know of it. */
    Source<Delivery<T>, Subscription> subscribe();

    /**
     * Subscribes with each materialization. At most {@code banyan.topic.subscriber-buffer} bytes are taken ahead of the stream's
     * demand. The source completes when this node leaves the group, and fails with an {@link OverlayException} if a value
     * cannot be decoded (the message names topic, publisher and number), if it is disconnected for being too slow, or if this node
     * has no room for a subscription. With {@code ActorAttributes.withSupervisionStrategy(Supervision.getResumingDecider())} it goes on
     * behind a value that cannot be decoded, with a {@link Delivery.Gap} in its place.
     */
    Source<Delivery<T>, Subscription> subscribe(SubscribeOptions options);

    /**
     * Subscribes without a stream, which takes less processor time and needs no actor system of the application.
     *
     * <p>The listener is told one delivery after the other, on threads of the subscription's own: it may take its time and may block. At most
     * {@code banyan.topic.subscriber-buffer} bytes are taken ahead of it. In the place of a value that cannot be decoded it is told a
     * {@link Delivery.Gap}. What it throws ends the subscription and is logged. {@link Subscription#ended} tells of every end.
     */
    default Subscription listen(SubscribeOptions options, Consumer<? super Delivery<T>> listener) {
        throw new UnsupportedOperationException("this topic has no listeners");
    }
}
