package dev.banyan.sim;

import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A simulated publishing application. It queues its messages until it has credit to append them to the stream's log. */
public final class SimPublisher {
    final StreamId stream;
    private final List<LiveEffect.ReceiptReady> receipts = new ArrayList<>();
    /** The end position of each message that is not yet wholly in the log, by message number. */
    private final TreeMap<Long, StreamPosition> unwritten = new TreeMap<>();

    private Optional<String> failure = Optional.empty();
    private int subscriberCount;
    private int receiptsRequested;
    long writtenBytes;
    long creditEndOffset;
    boolean closeRequested;

    SimPublisher(StreamId stream) {
        this.stream = stream;
    }

    /** The receipts received so far, in order. */
    public List<LiveEffect.ReceiptReady> receipts() {
        return List.copyOf(receipts);
    }

    /** The number of receipts requested. */
    public int receiptsRequested() {
        return receiptsRequested;
    }

    /** The reason why the publisher has failed; empty if it has not. */
    public Optional<String> failure() {
        return failure;
    }

    /** The number of subscribing nodes, as last reported to this publisher. */
    public int subscriberCount() {
        return subscriberCount;
    }

    /** Bytes that wait for room in the log. */
    public long waitingBytes() {
        return unwritten.isEmpty() ? 0 : unwritten.lastEntry().getValue().offset() - writtenBytes;
    }

    /** Whether published data is still waiting for room in the log, and the publisher has not failed. */
    boolean isWaiting() {
        return failure.isEmpty() && waitingBytes() > 0;
    }

    void countReceiptRequest() {
        receiptsRequested++;
    }

    void enqueue(StreamPosition end) {
        unwritten.put(end.number(), end);
    }

    /** Consumes as many waiting bytes as the credit allows, and returns their number. The caller appends them to the log. */
    long takeWritable() {
        if (unwritten.isEmpty() || failure.isPresent()) {
            return 0;
        }
        long bytes = Math.min(unwritten.lastEntry().getValue().offset(), creditEndOffset) - writtenBytes;
        if (bytes <= 0) {
            return 0;
        }
        writtenBytes += bytes;
        unwritten.values().removeIf(end -> end.offset() <= writtenBytes);
        return bytes;
    }

    void receiptArrived(LiveEffect.ReceiptReady receipt) {
        receipts.add(receipt);
    }

    void recordFailure(String reason) {
        failure = Optional.of(reason);
    }

    void subscriberCount(int members) {
        subscriberCount = members;
    }
}
