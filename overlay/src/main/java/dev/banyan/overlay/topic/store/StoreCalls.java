package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.overlay.net.route.PacketSender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The RPC layer between nodes and stores: sends requests as routed packets, retries them, matches their responses, and
 * passes incoming requests to this node's store. Each caller has at most one request per store outstanding, which
 * bounds memory.
 */
final class StoreCalls implements StoreClient {
    private static final Logger LOG = LoggerFactory.getLogger(StoreCalls.class);
    private static final TopicCodec<Envelope> CODEC = TopicCodec.cbor(Envelope.class);

    /** A call to another node fails when the store has been silent for this long. Local calls have no timeout. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Packets are lost when the tree changes, so a request is resent after this long without a reply. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(600);

    /** The maximum number of outstanding {@linkplain #isRead reads} per store. */
    private static final int READS_MAX = 8;

    private static final int PARTIAL_REQUEST_BYTES_MAX = 16 << 20;

    /** The memory limit for reassembling responses. Each store sends one at a time. */
    private static final long PARTIAL_RESPONSE_BYTES_MAX = 2L * MessageFormat.BODY_BYTES_MAX;

    /**
     * A request or response.
     *
     * @param replyTo the destination store's address (the wire format fixes this name); empty in a response
     */
    record Envelope(long id, String replyTo, StoreMessage message) {
        byte[] encode() {
            return Encoding.encode(CODEC, this);
        }

        /** Encodes a message for embedding in another as bytes, so that a signature covers exactly the bytes sent. */
        static byte[] encodeNested(StoreMessage message) {
            return new Envelope(0, "", message).encode();
        }

        /** Returns null if the bytes are malformed. */
        static @Nullable StoreMessage decodeNested(byte[] nested) {
            Envelope envelope = decode(nested);
            return envelope == null ? null : envelope.message();
        }
    }

    private static final class Call {
        final long id;
        final KnownStore store;
        final StoreMessage request;
        final Consumer<StoreMessage> onResponse;

        /** Wraps the request to demand a signed response; null if no signature is required. */
        StoreMessage.@Nullable Challenge challenge;

        /** The cause to report if no acceptable response arrives. */
        String timeoutCause = "it does not respond";

        boolean retried;
        long lastActivityNanos;
        long retryAtNanos;

        Call(long id, KnownStore store, StoreMessage request, Consumer<StoreMessage> onResponse) {
            this.id = id;
            this.store = store;
            this.request = request;
            this.onResponse = onResponse;
        }

        byte[] encode() {
            return new Envelope(id, storeAddress(), challenge == null ? request : challenge).encode();
        }

        String storeAddress() {
            return store.address();
        }
    }

    private final StoreHost host;
    private final StoreCatalog catalog;
    private final ListedStores listedStores;
    private final ResponseSignatures signatures;
    private final String localAddress;
    private final SegmentSender sender;
    private final SegmentAssembler requestAssembler;
    private final SegmentAssembler responseAssembler;
    private final @Nullable BiConsumer<StoreMessage, Consumer<StoreMessage>> localStore;
    private final @Nullable RoutedRequests incomingRequests;
    private final Queue<Call> queued = new ArrayDeque<>();
    private final Map<Long, Call> sent = new LinkedHashMap<>();
    private final Map<String, Integer> readsByStore = new HashMap<>();

    /** Starts at a random value, because a store distinguishes the calls of all nodes only by their IDs. */
    private long lastId = ThreadLocalRandom.current().nextLong();

    /** @param localStore passes a request to this node's store, which responds later on the loop; null if none */
    StoreCalls(
            StoreHost host,
            StoreCatalog catalog,
            PacketSender packets,
            String localAddress,
            @Nullable BiConsumer<StoreMessage, Consumer<StoreMessage>> localStore,
            ResponseSignatures signatures) {
        this.listedStores = host.listedStores();
        this.signatures = signatures;
        this.host = host;
        this.catalog = catalog;
        this.localAddress = localAddress;
        this.localStore = localStore;
        this.sender = new SegmentSender(host, packets);
        this.requestAssembler = new SegmentAssembler(host, sender, PARTIAL_REQUEST_BYTES_MAX);
        this.responseAssembler = new SegmentAssembler(host, sender, PARTIAL_RESPONSE_BYTES_MAX);
        this.incomingRequests = localStore == null ? null : new RoutedRequests(host, sender, this::serve);
    }

    /**
     * Whether a request is treated as a read, that is, as one whose response may be large; this includes ApplyPurges.
     * At most {@link #READS_MAX} reads are outstanding per store, so a long poll must not be one: it would block the
     * queued reads.
     */
    static boolean isRead(StoreMessage request) {
        StoreMessage plain = unwrap(request);
        return !(plain instanceof StoreMessage.Confirm
                || plain instanceof StoreMessage.RaiseClock
                || plain instanceof StoreMessage.ClaimKey);
    }

    /** Returns the request within a challenge. Returns other requests and malformed challenges unchanged. */
    private static StoreMessage unwrap(StoreMessage request) {
        return request instanceof StoreMessage.Challenge challenge && challenge.isValid()
                ? Objects.requireNonNullElse(Envelope.decodeNested(challenge.request()), request)
                : request;
    }

    private void serve(StoreMessage request, Consumer<StoreMessage> caller) {
        Objects.requireNonNull(localStore)
                .accept(unwrap(request), response -> caller.accept(signatures.sign(request, response)));
    }

    @Override
    public void ask(KnownStore store, StoreMessage request, Consumer<StoreMessage> onResponse) {
        Call call = new Call(++lastId, store, request, onResponse);
        if (!call.storeAddress().equals(localAddress) && listedStores.mustSign(store.node(), request)) {
            call.challenge = ResponseSignatures.challenge(request);
        }
        send(call);
    }

    private void sendQueued() {
        for (int left = queued.size(); left > 0; left--) {
            send(queued.remove());
        }
    }

    private void send(Call call) {
        if (isRead(call.request) && readsByStore.getOrDefault(call.storeAddress(), 0) >= READS_MAX) {
            queued.add(call);
            return;
        }
        sent.put(call.id, call);
        resetTimers(call);
        if (isRead(call.request)) {
            readsByStore.merge(call.storeAddress(), 1, Integer::sum);
        }
        if (localStore != null && call.storeAddress().equals(localAddress)) {
            localStore.accept(call.request, response -> complete(call, response));
        } else if (!catalog.isOnline(call.storeAddress()) || call.storeAddress().equals(localAddress)) {
            host.loop().execute(() -> complete(call, new StoreMessage.Failed("it is offline")));
        } else {
            transmit(call);
        }
    }

    private void transmit(Call call) {
        call.retryAtNanos = host.nanos() + RETRY_INTERVAL.toNanos();
        byte[] request = call.encode();
        sender.send(new Destination.Member(call.store.node()), Segment.REQUEST, call.id, request, () -> {});
    }

    private void resetTimers(Call call) {
        call.lastActivityNanos = host.nanos();
        call.retryAtNanos = call.lastActivityNanos + RETRY_INTERVAL.toNanos();
    }

    private boolean removeFromSent(Call call) {
        if (sent.remove(call.id) == null) {
            return false;
        }
        sender.cancel(call.id);
        if (isRead(call.request)) {
            readsByStore.computeIfPresent(call.storeAddress(), (_, count) -> count == 1 ? null : count - 1);
        }
        return true;
    }

    private void complete(Call call, StoreMessage response) {
        if (removeFromSent(call)) {
            if (isRead(call.request)) {
                sendQueued();
            }
            call.onResponse.accept(listedStores.filterResponse(call.store.node(), call.request, response));
        }
    }

    void received(Destination.Path from, byte[] payload) {
        Segment segment = Segment.decode(payload);
        if (segment == null) {
            return;
        }
        Call call = sent.get(segment.call());
        // Two kinds of segment do not reset the timers: the acknowledgement of a retried request, which a store with a
        // hung disk still sends, and the end of a signed response, which may be a forgery.
        if (call != null
                && !segment.isKind(Segment.CANCEL)
                && !(segment.isKind(Segment.BURST_ACK) && call.retried)
                && !(call.challenge != null && segment.hasFlag(Segment.LAST))) {
            resetTimers(call);
        }
        if (segment.isKind(Segment.REQUEST)) {
            requestReceived(from, requestAssembler.add(from, segment));
        } else if (segment.isKind(Segment.BURST_ACK)) {
            sender.burstAcknowledged(segment.call());
        } else if (segment.isKind(Segment.CANCEL)) {
            sender.cancel(segment.call());
        } else if (segment.isKind(Segment.RESPONSE) && call != null) {
            Envelope response = decode(responseAssembler.add(from, segment));
            if (response != null) {
                responseReceived(call, response.message());
            }
        } else if (segment.hasFlag(Segment.ENDS_BURST)) {
            sender.sendControl(from, Segment.CANCEL, segment.call());
        }
    }

    private void requestReceived(Destination.Path from, byte @Nullable [] bytes) {
        Envelope request = decode(bytes);
        if (bytes == null || request == null) {
            return;
        }
        if (incomingRequests != null && request.replyTo().equals(localAddress)) {
            incomingRequests.received(from, request.id(), request.message(), bytes.length);
        } else {
            // The address is that of an earlier run of the store. Refuse the request, because the store may have been
            // erased since, which would invalidate the caller's revisions.
            byte[] refusal = new Envelope(
                            request.id(),
                            "",
                            signatures.sign(request.message(), new StoreMessage.Failed("it has restarted")))
                    .encode();
            sender.send(from, Segment.RESPONSE, request.id(), refusal, () -> {});
        }
    }

    /** Handles an undeliverable packet, given its first bytes: the request is retried at the next tick. */
    void packetReturned(byte[] head) {
        Segment segment = Segment.decode(head);
        Call call = segment == null ? null : sent.get(segment.call());
        if (call != null && !call.storeAddress().equals(localAddress)) {
            sender.cancel(call.id);
            call.retryAtNanos = host.nanos();
        }
    }

    private static @Nullable Envelope decode(byte @Nullable [] bytes) {
        try {
            return bytes == null ? null : CODEC.decode(ByteBuffer.wrap(bytes));
        } catch (IOException e) {
            LOG.warn("ignoring a malformed message about durable topics: {}", e.toString());
            return null;
        }
    }

    /** Completes a call with its response. If the signature is rejected, the call stays open for the authentic response. */
    private void responseReceived(Call call, StoreMessage received) {
        if (call.storeAddress().equals(localAddress)) {
            return;
        }
        StoreMessage response = received;
        if (call.challenge != null) {
            Optional<String> rejection = signatures.rejection(call.store, call.challenge, received);
            if (rejection.isPresent()) {
                call.timeoutCause = "its response was rejected, because " + rejection.get();
                return;
            }
            response = signatures.unwrap(call.store, (StoreMessage.SignedResponse) received);
        }
        complete(
                call,
                response != null && response.isValidResponseTo(call.request)
                        ? response
                        : new StoreMessage.Failed("its response is malformed"));
    }

    /** Retries or times out calls, and sends queued ones. Returns whether further ticks are needed. */
    boolean tick() {
        if (incomingRequests != null) {
            incomingRequests.dropAbandoned();
        }
        sender.tick();
        for (Call call : List.copyOf(sent.values())) {
            if (!call.storeAddress().equals(localAddress)) {
                timeOutOrRetry(call);
            }
        }
        sendQueued();
        boolean assembling = requestAssembler.tick();
        assembling |= responseAssembler.tick();
        return assembling || !sent.isEmpty() || !queued.isEmpty();
    }

    private void timeOutOrRetry(Call call) {
        if (host.hasElapsed(TIMEOUT, call.lastActivityNanos) || !catalog.isOnline(call.storeAddress())) {
            complete(call, new StoreMessage.Failed(call.timeoutCause));
        } else if (host.nanos() - call.retryAtNanos >= 0 && !sender.isSending(call.id)) {
            call.retried = true;
            transmit(call);
        }
    }
}
