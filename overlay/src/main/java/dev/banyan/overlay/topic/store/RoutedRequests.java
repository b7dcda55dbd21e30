package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.net.route.Destination;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of other nodes to this node's store. Reads are queued until their responses fit in memory, so a fleet that reconnects at
 * once costs the store one small entry per request. A caller repeats its request while it waits, and receives {@link Segment#PENDING}.
 */
final class RoutedRequests {
    /** The maximum number of concurrent reads. It is low, because they share the disk thread with commits. */
    static final int READING_MAX = 4;

    /** No read starts while ordinary responses of this total size are being sent. Also the budget for large ones. */
    static final int SENDING_BYTES_MAX = 16 << 20;

    /** A response above this size holds one large message. Such responses have a separate budget, so that their slow readers delay no other callers. */
    private static final int LARGE_RESPONSE_BYTES = 1 << 20;

    /** A caller's reads wait while it has this many unsent responses, so a slow caller cannot take the whole budget. */
    private static final int RESPONSES_PER_CALLER = 2;

    private static final int WAITING_MAX = 16_384;
    private static final int WAITING_BYTES_MAX = 16 << 20;

    /** If no read completes for this long, queued callers get no PENDING, so they time out and try another store. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(2);

    /** A queued read is dropped if its caller has not repeated it for this long. */
    private static final Duration ABANDON_TIMEOUT = Duration.ofSeconds(10);

    private static final class Request {
        final long callId;
        final StoreMessage message;
        final int bytes;
        Destination.Path from;
        long receivedNanos;
        boolean hasLargeResponse;

        Request(long callId, StoreMessage message, int bytes, Destination.Path from, long receivedNanos) {
            this.callId = callId;
            this.message = message;
            this.bytes = bytes;
            this.from = from;
            this.receivedNanos = receivedNanos;
        }
    }

    private final StoreHost host;
    private final SegmentSender sender;
    private final BiConsumer<StoreMessage, Consumer<StoreMessage>> store;
    private final Map<Long, Request> waiting = new LinkedHashMap<>();

    /** The requests that the store is executing, by call ID. The store limits their number. */
    private final Map<Long, Request> running = new HashMap<>();

    private final Map<Long, Request> sending = new HashMap<>();
    private int readingCount;
    private long waitingBytes;
    private long sendingBytes;
    private long sendingLargeBytes;
    private long readProgressNanos;

    /** @param store serves a request, and responds later on the loop */
    RoutedRequests(StoreHost host, SegmentSender sender, BiConsumer<StoreMessage, Consumer<StoreMessage>> store) {
        this.host = host;
        this.sender = sender;
        this.store = store;
    }

    void received(Destination.Path from, long callId, StoreMessage message, int bytes) {
        Request unanswered = waiting.getOrDefault(callId, running.get(callId));
        Request answered = sending.get(callId);
        if (unanswered != null) {
            unanswered.from = from;
            unanswered.receivedNanos = host.nanos();
            if (waiting.containsKey(callId)
                    && (readingCount == 0 || !host.hasElapsed(STALL_TIMEOUT, readProgressNanos))) {
                sender.sendControl(from, Segment.PENDING, callId);
            }
        } else if (answered != null && answered.from.equals(from)) {
            sender.sendControl(from, Segment.PENDING, callId);
        } else {
            // A new request, or one repeated over a new path. In the latter case, stop responding on the broken path.
            sender.cancel(callId);
            admit(new Request(callId, message, bytes, from, host.nanos()));
        }
    }

    private void admit(Request request) {
        if (!StoreCalls.isRead(request.message)) {
            run(request);
        } else if (waiting.size() >= WAITING_MAX || waitingBytes > WAITING_BYTES_MAX) {
            respond(request, new StoreMessage.Failed("it has too many requests"));
        } else {
            enqueue(request);
            startReads();
        }
    }

    private void enqueue(Request request) {
        waiting.put(request.callId, request);
        waitingBytes += request.bytes;
    }

    private void dequeue(Request request) {
        waiting.remove(request.callId);
        waitingBytes -= request.bytes;
    }

    private void startReads() {
        for (Request next = nextRead(); next != null; next = nextRead()) {
            dequeue(next);
            if (readingCount++ == 0) {
                readProgressNanos = host.nanos();
            }
            run(next);
        }
    }

    private @Nullable Request nextRead() {
        if (readingCount >= READING_MAX || sendingBytes >= SENDING_BYTES_MAX) {
            return null;
        }
        return waiting.values().stream()
                .filter(request -> sender.backlog(request.from) < RESPONSES_PER_CALLER
                        && (!request.hasLargeResponse || sendingLargeBytes < SENDING_BYTES_MAX))
                .findFirst()
                .orElse(null);
    }

    private void run(Request request) {
        running.put(request.callId, request);
        store.accept(request.message, response -> {
            running.remove(request.callId);
            if (StoreCalls.isRead(request.message)) {
                readingCount--;
                readProgressNanos = host.nanos();
            }
            respond(request, response);
            startReads();
        });
    }

    private void respond(Request request, StoreMessage response) {
        byte[] bytes = new StoreCalls.Envelope(request.callId, "", response).encode();
        request.hasLargeResponse = bytes.length > LARGE_RESPONSE_BYTES;
        if (request.hasLargeResponse && sendingLargeBytes >= SENDING_BYTES_MAX && StoreCalls.isRead(request.message)) {
            // Discard the response, and repeat the read when the budget for large responses allows it.
            enqueue(request);
            return;
        }
        int length = bytes.length;
        sending.put(request.callId, request);
        addSendingBytes(request, length);
        sender.send(request.from, Segment.RESPONSE, request.callId, bytes, () -> {
            sending.remove(request.callId);
            addSendingBytes(request, -length);
            startReads();
        });
    }

    private void addSendingBytes(Request request, int bytes) {
        if (request.hasLargeResponse) {
            sendingLargeBytes += bytes;
        } else {
            sendingBytes += bytes;
        }
    }

    void dropAbandoned() {
        waiting.values().stream()
                .filter(request -> host.hasElapsed(ABANDON_TIMEOUT, request.receivedNanos))
                .toList()
                .forEach(this::dequeue);
    }
}
