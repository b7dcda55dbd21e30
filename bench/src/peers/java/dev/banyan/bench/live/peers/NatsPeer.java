package dev.banyan.bench.live.peers;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.fanout.Peer;
import io.nats.client.Connection;
import io.nats.client.MessageHandler;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * NATS as it is when nobody tunes it: a server in the middle, run by the publisher's process, which sends each subscriber a copy. It drops messages
 * for a subscriber that is too slow, and does not slow the publisher.
 */
public class NatsPeer implements Peer {
    static final String SUBJECT = "bench";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private @Nullable NatsServer server;
    private @Nullable Connection connection;

    /** Made by name. */
    public NatsPeer() {}

    @Override
    public JsonNode open(Seat seat, JsonNode publisher, Receiver receiver) throws Exception {
        String address = publisher.path("address").asText();
        if (seat.publishes()) {
            NatsServer started = NatsServer.start(Path.of(seat.directory()), seat.host(), usesJetStream());
            server = started;
            address = started.address(PATIENCE);
        }
        Connection opened = Nats.connect(new Options.Builder()
                .server(address)
                .connectionTimeout(PATIENCE)
                .noReconnect()
                .build());
        connection = opened;
        attach(opened, seat, message -> receiver.received(ByteBuffer.wrap(message.getData()), 0));
        opened.flush(PATIENCE); // the server has the subscription when it has answered
        return Wire.object().put("address", address);
    }

    boolean usesJetStream() {
        return false;
    }

    /** Prepares a new connection for publishing, or subscribes. */
    void attach(Connection opened, Seat seat, MessageHandler handler) throws Exception {
        if (!seat.publishes()) {
            opened.createDispatcher(handler).subscribe(SUBJECT);
        }
    }

    @Override
    public void connect(List<JsonNode> all) {
        // The server knows every subscriber that is open.
    }

    @Override
    public void publish(ByteBuffer message) throws Exception {
        byte[] copy = new byte[message.remaining()];
        message.get(copy);
        send(copy);
    }

    void send(byte[] copy) throws Exception {
        Objects.requireNonNull(connection).publish(SUBJECT, copy);
    }

    @Override
    public void flush() {
        // Its writer sends what was gathered by itself.
    }

    @Override
    public long helpersCpuNanos() {
        return server == null ? 0 : server.cpuNanos();
    }

    @Override
    public void close() throws InterruptedException {
        try {
            if (connection != null) {
                connection.close();
            }
        } finally {
            if (server != null) {
                server.close();
            }
        }
    }
}
