package dev.banyan.overlay.node;

import dev.banyan.overlay.Ack;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** The application of {@link ClassPathTest}. It uses every feature and prints the outcomes. Its settings are system properties. */
final class ClassPathProbe {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    record Price(String symbol, Instant at, Optional<String> note) {}

    private ClassPathProbe() {}

    /** Takes a directory to send and a URL to fetch. */
    public static void main(String[] arguments) {
        try (Overlay node = Overlay.start(OverlaySettings.load())) {
            Group group = get(node.join("g"));
            get(group.awaitMembers(2, TIMEOUT));
            Topic<Price> topic = group.topic("prices", TopicCodec.json(Price.class));
            CompletableFuture<Delivery<Price>> heard = new CompletableFuture<>();
            topic.listen(SubscribeOptions.latest(), heard::complete);
            Publisher<Price> publisher =
                    topic.publisher(PublisherOptions.defaults().withAck(Ack.ALL));
            get(publisher.awaitSubscribers(2, TIMEOUT));
            System.out.println("acknowledged: "
                    + get(publisher.publish(new Price("EUR", Instant.EPOCH, Optional.empty())))
                            .members());
            System.out.println("heard: " + get(heard));
            get(group.state("load", TopicCodec.cbor(Integer.class)).put(1));
            System.out.println("directory: "
                    + get(group.send(Path.of(arguments[0])).completion()).verified());
            Transfer streamed =
                    get(group.send("stream", Source.single(ByteString.fromString("x")), SendOptions.defaults()));
            System.out.println("stream: " + get(streamed.completion()).verified());
            Transfer text = get(group.send(
                    "text", Source.single(ByteString.fromString("x".repeat(600_000))), SendOptions.defaults()));
            System.out.println("text: " + get(text.completion()).verified() + ", compressed: "
                    + (text.savings().compressionBytes() > 0));
            get(group.survey());
            get(node.metrics());
            get(node.cluster());
            get(group.fetch(URI.create(arguments[1]), FetchOptions.defaults()));
            System.out.println("fetched");
        } catch (RuntimeException e) {
            System.out.println("refused: " + (e instanceof CompletionException ? e.getCause() : e).getMessage());
        }
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
