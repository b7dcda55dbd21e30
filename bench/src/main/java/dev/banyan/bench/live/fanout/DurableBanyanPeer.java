package dev.banyan.bench.live.fanout;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Topic;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** As {@link BanyanPeer}, but the publisher's node stores each message, and acknowledges it once it is synced to disk. */
public final class DurableBanyanPeer extends BanyanPeer {
    private final AckWindow window = new AckWindow();
    private @Nullable Publisher<byte[]> durablePublisher;

    @Override
    Map<String, Object> extraSettings(Setup setup) {
        // Only the AckWindow should limit the publisher, so the publish buffer must hold a full window of messages.
        return setup.publishes()
                ? Map.of(
                        "banyan.state-directory",
                        setup.directory(),
                        "banyan.topic.durable",
                        List.of(">"),
                        "banyan.topic.durable-max-bytes",
                        "1GiB",
                        "banyan.topic.publish-buffer",
                        "1GiB")
                : Map.of();
    }

    @Override
    Publisher<byte[]> createPublisher(Topic<byte[]> topic) {
        durablePublisher = topic.publisher(PublisherOptions.defaults(), AckRequirement.stored(1));
        return durablePublisher;
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The benchmark allocates the buffer with an array of its own.
    public void publish(ByteBuffer message) throws Exception {
        window.add(Objects.requireNonNull(durablePublisher)
                .publish(message.array())
                .toCompletableFuture());
    }
}
