package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.overlay.net.route.PacketSender;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Splits the requests and responses of stores into {@link Segment} packets. A message that needs several segments is
 * sent in bursts, each after the previous burst has been acknowledged. Only one such message at a time is sent to a
 * destination. The burst size adapts to the path's speed, which keeps queues on the way short. Nothing is
 * retransmitted: the requester repeats its request.
 */
final class SegmentSender {
    private static final int SEGMENT_BYTES = 8 << 10;
    private static final int FIRST_BURST_BYTES = 32 << 10;
    private static final int BURST_BYTES_MAX = 1 << 20;

    /** The limit on bytes in flight. It is divided among the destinations, but each gets at least one segment. */
    static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    /** If a burst is acknowledged within this time, the next burst is twice as large. */
    private static final Duration FAST_BURST = Duration.ofMillis(500);

    /** If a burst takes longer than this, the next burst is half as large. */
    private static final Duration SLOW_BURST = Duration.ofSeconds(1);

    /** If a burst is not acknowledged within this time, all messages for its destination are dropped. */
    static final Duration BURST_TIMEOUT = Duration.ofSeconds(15);

    private static final int TRACKED_DESTINATIONS_MAX = 1024;

    private static final class Message {
        final Destination to;
        final int kind;
        final long callId;
        final byte[] bytes;
        final Runnable onReleased;
        int sentBytes;
        int burstBytes;
        long burstSentNanos;

        Message(Destination to, int kind, long callId, byte[] bytes, Runnable onReleased) {
            this.to = to;
            this.kind = kind;
            this.callId = callId;
            this.bytes = bytes;
            this.onReleased = onReleased;
        }
    }

    private final StoreHost host;
    private final PacketSender packets;
    private final int segmentBytes;
    private final Map<Long, Message> messagesByCallId = new HashMap<>();

    /** Empty queues are removed. The first message of each queue has a burst in flight. */
    private final Map<Destination, ArrayDeque<Message>> queues = new LinkedHashMap<>();

    private final Map<Destination, Integer> burstLimits = BoundedMap.leastRecentlyUsed(TRACKED_DESTINATIONS_MAX);

    SegmentSender(StoreHost host, PacketSender packets) {
        this.host = host;
        this.packets = packets;
        this.segmentBytes = Math.min(SEGMENT_BYTES, packets.payloadBytesMax() - Segment.HEADER_BYTES);
    }

    /**
     * Sends a request or response, replacing any earlier message of the same call. The callers must bound the queued bytes.
     *
     * @param onReleased runs when the bytes are no longer held, possibly at once
     */
    void send(Destination to, int kind, long callId, byte[] bytes, Runnable onReleased) {
        cancel(callId);
        if (bytes.length <= segmentBytes) {
            packets.send(to, new Segment(kind | Segment.LAST, callId, 0, ByteBuffer.wrap(bytes)).encode(), false);
            onReleased.run();
            return;
        }
        Message message = new Message(to, kind, callId, bytes, onReleased);
        messagesByCallId.put(callId, message);
        ArrayDeque<Message> queue = queues.computeIfAbsent(to, _ -> new ArrayDeque<>());
        queue.add(message);
        if (queue.size() == 1) {
            sendBurst(message);
        }
    }

    void sendControl(Destination to, int kind, long callId) {
        packets.send(to, new Segment(kind, callId, 0, ByteBuffer.allocate(0)).encode(), false);
    }

    boolean isSending(long callId) {
        return messagesByCallId.containsKey(callId);
    }

    /** The number of messages queued or in flight for a destination. Single-segment messages never count. */
    int backlog(Destination to) {
        ArrayDeque<Message> queue = queues.get(to);
        return queue == null ? 0 : queue.size();
    }

    private void sendBurst(Message message) {
        int limit = Math.min(burstLimit(message.to), IN_FLIGHT_BYTES_MAX / queues.size());
        message.burstBytes =
                Math.min(message.bytes.length - message.sentBytes, Math.max(1, limit / segmentBytes) * segmentBytes);
        message.burstSentNanos = host.nanos();
        int end = message.sentBytes + message.burstBytes;
        while (message.sentBytes < end) {
            int offset = message.sentBytes;
            int bytes = Math.min(segmentBytes, end - offset);
            message.sentBytes += bytes;
            int kind = message.kind
                    | (message.sentBytes == end ? Segment.ENDS_BURST : 0)
                    | (message.sentBytes == message.bytes.length ? Segment.LAST : 0);
            packets.send(
                    message.to,
                    new Segment(kind, message.callId, offset, ByteBuffer.wrap(message.bytes, offset, bytes)).encode(),
                    true);
        }
    }

    private int burstLimit(Destination to) {
        return burstLimits.getOrDefault(to, FIRST_BURST_BYTES);
    }

    void burstAcknowledged(long callId) {
        Message message = messagesByCallId.get(callId);
        if (message == null || message.sentBytes == 0) {
            return;
        }
        if (host.hasElapsed(SLOW_BURST, message.burstSentNanos)) {
            setBurstLimit(message.to, message.burstBytes / 2);
        } else if (!host.hasElapsed(FAST_BURST, message.burstSentNanos)) {
            setBurstLimit(message.to, Math.max(burstLimit(message.to), 2 * message.burstBytes));
        }
        if (message.sentBytes < message.bytes.length) {
            sendBurst(message);
        } else {
            cancel(callId);
        }
    }

    private void setBurstLimit(Destination to, int bytes) {
        burstLimits.put(to, Math.min(BURST_BYTES_MAX, bytes));
    }

    /** Releases a call's message, whether or not it is fully sent, and lets the destination's next one start. */
    void cancel(long callId) {
        Message message = messagesByCallId.remove(callId);
        ArrayDeque<Message> queue = message == null ? null : queues.get(message.to);
        if (message == null || queue == null) {
            return;
        }
        queue.remove(message);
        if (queue.isEmpty()) {
            queues.remove(message.to);
        } else if (message.sentBytes > 0) {
            sendBurst(queue.element());
        }
        message.onReleased.run();
    }

    /** Drops all messages for each destination whose burst has timed out. */
    void tick() {
        List<Message> timedOut = queues.values().stream()
                .filter(queue -> host.hasElapsed(BURST_TIMEOUT, queue.element().burstSentNanos))
                .flatMap(ArrayDeque::stream)
                .toList();
        for (Message message : timedOut) {
            messagesByCallId.remove(message.callId);
            queues.remove(message.to);
            setBurstLimit(message.to, segmentBytes);
        }
        timedOut.forEach(message -> message.onReleased.run());
    }
}
