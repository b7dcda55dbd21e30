package dev.banyan.overlay.topicstore;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.live.core.TopicFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Matches requests and responses over a {@link StoreMailbox}. Each caller has at most one request per store outstanding, which bounds the tables. */
final class StoreCalls implements StoreClient {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCalls.class);
    private static final TopicCodec<Envelope> CODEC = TopicCodec.cbor(Envelope.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Requests with large responses that are outstanding at one store. */
    private static final int READS_MAX = 8;

    /** @param replyTo empty in a response */
    record Envelope(long id, String replyTo, StoreMessage message) {}

    private record Call(String to, StoreMessage request, Consumer<StoreMessage> response) {
        boolean isRead() {
            return !(request instanceof StoreMessage.Confirm || request instanceof StoreMessage.RaiseClock);
        }
    }

    private record Sent(Call call, long nanos) {}

    private final StoreHost host;
    private final StoreCatalog catalog;
    private final String address;
    private final StoreMailbox mailbox;
    private final @Nullable TopicStore local;
    private final Queue<Call> queued = new ArrayDeque<>();
    private final Map<Long, Sent> sent = new LinkedHashMap<>();
    private final Map<String, Integer> reads = new HashMap<>();
    private long lastId;

    StoreCalls(StoreHost host, StoreCatalog catalog, String address, @Nullable TopicStore local) {
        this.host = host;
        this.catalog = catalog;
        this.address = address;
        this.local = local;
        this.mailbox = new StoreMailbox(host, address, this::received, this::sendQueued);
    }

    @Override
    public void ask(KnownStore store, StoreMessage request, Consumer<StoreMessage> response) {
        send(new Call(store.address(), request, response));
    }

    private void sendQueued() {
        for (int left = queued.size(); left > 0; left--) {
            send(queued.remove());
        }
    }

    private void send(Call call) {
        TopicStore own = call.to().equals(address) ? local : null;
        boolean waits =
                (own == null && !mailbox.open()) || (call.isRead() && reads.getOrDefault(call.to(), 0) >= READS_MAX);
        if (waits) {
            queued.add(call);
            return;
        }
        long id = ++lastId;
        sent.put(id, new Sent(call, host.nanos()));
        if (call.isRead()) {
            reads.merge(call.to(), 1, Integer::sum);
        }
        if (own != null) {
            own.serve(call.request(), response -> complete(id, response));
        } else if (catalog.isOnline(call.to())) {
            mailbox.send(call.to(), Encoding.encode(CODEC, new Envelope(id, address, call.request())));
        } else {
            host.loop().execute(() -> complete(id, new StoreMessage.Failed("it is offline")));
        }
    }

    private void complete(long id, StoreMessage response) {
        Sent request = sent.remove(id);
        if (request != null) {
            if (request.call().isRead()) {
                reads.computeIfPresent(request.call().to(), (to, count) -> count == 1 ? null : count - 1);
                sendQueued();
            }
            request.call().response().accept(response);
        }
    }

    private void received(byte[] datagram) {
        Envelope envelope;
        try {
            envelope = CODEC.decode(ByteBuffer.wrap(datagram));
        } catch (IOException e) {
            LOG.warn("ignoring a malformed message about durable topics: {}", e.toString());
            return;
        }
        if (envelope.replyTo().isEmpty()) {
            Sent request = sent.get(envelope.id());
            if (request != null) {
                complete(
                        envelope.id(),
                        envelope.message().answers(request.call().request())
                                ? envelope.message()
                                : new StoreMessage.Failed("its response is malformed"));
            }
        } else if (local != null && TopicFilter.isInternal(envelope.replyTo())) {
            local.serve(
                    envelope.message(),
                    response -> mailbox.send(
                            envelope.replyTo(), Encoding.encode(CODEC, new Envelope(envelope.id(), "", response))));
        }
    }

    /** Returns whether further ticks are needed. */
    boolean tick() {
        if (local != null) {
            mailbox.open();
        }
        new LinkedHashMap<>(sent).forEach((id, request) -> {
            String to = request.call().to();
            if (!to.equals(address)
                    && (!catalog.isOnline(to)
                            || (host.hasElapsed(TIMEOUT, request.nanos()) && !mailbox.isReceiving(TIMEOUT)))) {
                complete(id, new StoreMessage.Failed("it does not respond"));
            }
        });
        sendQueued();
        return mailbox.tick() || !sent.isEmpty() || !queued.isEmpty();
    }
}
