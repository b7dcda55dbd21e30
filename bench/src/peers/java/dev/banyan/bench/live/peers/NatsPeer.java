package dev.banyan.bench.live.peers;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.JsonTrees;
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
 * Untuned NATS, with a server that the publisher's worker starts. The server drops messages for a slow subscriber, and does not
 * slow the publisher.
 */
public class NatsPeer implements Peer {
    static final String SUBJECT = "bench";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private @Nullable NatsServer server;
    private @Nullable Connection connection;

    @Override
    public JsonNode open(Setup setup, JsonNode publisher, Receiver receiver) throws Exception {
        String address = publisher.path("address").asText();
        if (setup.publishes()) {
            NatsServer started = NatsServer.start(Path.of(setup.directory()), setup.host(), usesJetStream());
            server = started;
            address = started.address(TIMEOUT);
        }
        Connection opened = Nats.connect(new Options.Builder()
                .server(address)
                .connectionTimeout(TIMEOUT)
                .noReconnect()
                .build());
        connection = opened;
        attach(opened, setup, message -> receiver.received(ByteBuffer.wrap(message.getData()), 0));
        opened.flush(TIMEOUT); // the server has the subscription when it has answered
        return JsonTrees.object().put("address", address);
    }

    boolean usesJetStream() {
        return false;
    }

    /** Prepares a new connection for publishing, or subscribes. */
    void attach(Connection opened, Setup setup, MessageHandler handler) throws Exception {
        if (!setup.publishes()) {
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
    public long childCpuNanos() {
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
