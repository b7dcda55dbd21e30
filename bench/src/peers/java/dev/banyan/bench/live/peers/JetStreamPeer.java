package dev.banyan.bench.live.peers;

import dev.banyan.bench.live.fanout.AckWindow;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.MessageHandler;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** NATS JetStream with one replica in a file store. Subscribers are ordered consumers, its fastest kind, which acknowledge nothing. */
public final class JetStreamPeer extends NatsPeer {
    private static final long STORE_BYTES_MAX = 1L << 30;

    private final AckWindow window = new AckWindow();
    private @Nullable JetStream stream;

    @Override
    boolean usesJetStream() {
        return true;
    }

    @Override
    void attach(Connection opened, Setup setup, MessageHandler handler) throws Exception {
        stream = opened.jetStream();
        if (setup.publishes()) {
            opened.jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(SUBJECT)
                            .subjects(SUBJECT)
                            .storageType(StorageType.File)
                            .replicas(1)
                            .maxBytes(STORE_BYTES_MAX)
                            .build());
        } else {
            stream.subscribe(
                    SUBJECT,
                    opened.createDispatcher(),
                    handler,
                    false,
                    PushSubscribeOptions.builder().ordered(true).build());
        }
    }

    @Override
    void send(byte[] copy) throws Exception {
        window.add(Objects.requireNonNull(stream).publishAsync(SUBJECT, copy));
    }
}
