package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.EmbeddedNode;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.live.LoadPublisher;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Topic;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Banyan's {@link Peer}: a core node that publishes, or an edge node that subscribes. Banyan chooses the shape of the tree. */
public class BanyanPeer implements Peer {

    private @Nullable EmbeddedNode node;
    private @Nullable Setup setup;
    private @Nullable Receiver receiver;
    private @Nullable LoadPublisher publisher;

    @Override
    public JsonNode open(Setup setup, JsonNode publisherContact, Receiver receiver) {
        this.setup = setup;
        this.receiver = receiver;
        Map<String, Object> settings = new HashMap<>(Map.of(
                "banyan.tree.fan-out", setup.fanOut(),
                "banyan.control.host", setup.host(),
                "banyan.link.host", setup.host(),
                "banyan.security.insecure", true));
        settings.putAll(
                setup.publishes()
                        ? Map.of("banyan.tree.root-preference", 1, "banyan.link.port", setup.port())
                        : NodeHandle.edgeSettings(setup.publisherHost() + ":" + setup.port()));
        settings.putAll(setup.tlsSettings());
        settings.putAll(extraSettings(setup));
        node = new EmbeddedNode(nodeName(setup.index()), settings);
        node.join();
        return JsonTrees.object();
    }

    @Override
    public void connect(List<JsonNode> contacts) {
        EmbeddedNode ownNode = Objects.requireNonNull(node);
        if (Objects.requireNonNull(setup).publishes()) {
            publisher = new LoadPublisher(createPublisher(ownNode.topic()));
            publisher.awaitSubscribers(contacts.size() - 1);
        } else {
            // Banyan's event loop calls the Receiver, as JGroups' own thread does. The Receiver detects gaps
            // itself, so the library's reports of gaps are ignored here.
            Await.result(
                    ownNode.topic()
                            .onMessageInEventLoop(SubscribeOptions.latest(), this::received, _ -> {})
                            .ready(),
                    "subscribing");
        }
    }

    static String nodeName(int index) {
        return "node-" + index;
    }

    /** Returns the settings that a subclass adds. */
    Map<String, Object> extraSettings(Setup peerSetup) {
        return Map.of();
    }

    Publisher<byte[]> createPublisher(Topic<byte[]> topic) {
        return topic.publisher();
    }

    private void received(Delivery.Message<byte[]> message) {
        Objects.requireNonNull(receiver).received(ByteBuffer.wrap(message.value()), 0);
    }

    @Override
    @SuppressWarnings("ByteBufferBackingArray") // The benchmark allocates the buffer with an array of its own.
    public void publish(ByteBuffer message) throws Exception {
        Objects.requireNonNull(publisher).publish(message.array());
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
        }
    }
}
