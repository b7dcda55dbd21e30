package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.member.BenchMember;
import dev.banyan.bench.live.member.Outgoing;
import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A core node that publishes, or an edge node that subscribes. The tree forms itself. */
public class BanyanPeer implements Peer {
    private static final Duration AUDIENCE_TIME = Duration.ofSeconds(60);

    private @Nullable BenchMember member;
    private @Nullable Seat seat;
    private @Nullable Receiver receiver;
    private @Nullable Publisher<byte[]> publisher;
    private @Nullable Outgoing outgoing;

    /** Made by name. */
    public BanyanPeer() {}

    @Override
    public JsonNode open(Seat seat, JsonNode publisher, Receiver receiver) {
        this.seat = seat;
        this.receiver = receiver;
        Map<String, Object> settings = new HashMap<>(Map.of(
                "banyan.tree.fan-out", seat.fanOut(),
                "banyan.control.host", seat.host(),
                "banyan.link.host", seat.host(),
                "banyan.security.insecure", true));
        settings.putAll(
                seat.publishes()
                        ? Map.of("banyan.tree.root-preference", 1, "banyan.link.port", seat.port())
                        : Map.of(
                                "banyan.role",
                                "edge",
                                "banyan.edge-seeds",
                                List.of(seat.publisherHost() + ":" + seat.port())));
        settings.putAll(settings(seat));
        member = BenchMember.start(nameOf(seat.index()), List.of(), settings);
        member.join();
        return Wire.object();
    }

    @Override
    public void connect(List<JsonNode> all) {
        BenchMember own = Objects.requireNonNull(member);
        if (Objects.requireNonNull(seat).publishes()) {
            publisher = publisher(own.topic());
            BenchMember.await(publisher.awaitSubscribers(all.size() - 1, AUDIENCE_TIME), "waiting for subscribers");
            outgoing = new Outgoing(publisher);
        } else {
            // As with JGroups, the library's receiving thread calls the receiver. That counts missing messages itself.
            BenchMember.await(
                    own.topic()
                            .onMessageInEventLoop(SubscribeOptions.latest(), this::received, gap -> {})
                            .ready(),
                    "subscribing");
        }
    }

    static String nameOf(int index) {
        return "node-" + index;
    }

    Map<String, Object> settings(Seat own) {
        return Map.of();
    }

    Publisher<byte[]> publisher(Topic<byte[]> topic) {
        return topic.publisher();
    }

    private void received(Delivery.Message<byte[]> message) {
        Objects.requireNonNull(receiver).received(ByteBuffer.wrap(message.value()), 0);
    }

    @Override
    // The buffer is allocated here or by the benchmark, with an array of its own.
    @SuppressWarnings("ByteBufferBackingArray")
    public void publish(ByteBuffer message) throws Exception {
        Objects.requireNonNull(outgoing).publish(message.array());
    }

    @Override
    public void flush() {
        // Messages leave by themselves.
    }

    @Override
    public void close() {
        if (member != null) {
            member.close();
        }
    }
}
