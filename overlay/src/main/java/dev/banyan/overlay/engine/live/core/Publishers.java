package dev.banyan.overlay.engine.live.core;

import java.time.Duration;
import java.util.LinkedHashMap;

/**
 * Starts the streams of local publishers. A publisher beyond the limit of open streams or topics fails at once. One that
 * lacks a slot only because of ended streams waits, without credit, until some of those have been archived.
 */
final class Publishers {
    /** Shorter than the default timeout of an acknowledgement, so that the application learns the cause. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(20);

    private record Waiting(StreamState stream, long untilNanos) {}

    private final LiveState state;
    private final Subscribers subscribers;
    private final Announcer announcer;
    private final Receipts receipts;

    /** Oldest first; at most {@code banyan.live.stream-limit}. Their streams are not in the table yet. */
    private final LinkedHashMap<StreamId, Waiting> waiting = new LinkedHashMap<>();

    private boolean slotFreed;

    Publishers(LiveState state, Subscribers subscribers, Announcer announcer, Receipts receipts) {
        this.state = state;
        this.subscribers = subscribers;
        this.announcer = announcer;
        this.receipts = receipts;
    }

    void open(StreamId id) {
        int limit = state.settings.streamLimit();
        StreamState stream = new StreamState(id, new TopicState(id.topic()), true);
        if (state.slots.isAtOpenLimit()) {
            refuse(
                    id,
                    "this node has reached its limit of " + limit
                            + " open publishers; close those that are no longer needed, or raise banyan.live.stream-limit");
        } else if (state.slots.hasLocalSlot(id)) {
            start(stream);
        } else if (!state.slots.hasEndedStreams() || waiting.size() >= limit) {
            refuse(
                    id,
                    "this node has no room beside the group's " + state.streams.size()
                            + " publishers; close some, look for a stalled subscription with the policy BLOCK, or raise banyan.live.stream-limit on all members");
        } else {
            waiting.put(id, new Waiting(stream, state.nowNanos + WAIT_MAX.toNanos()));
        }
    }

    private void refuse(StreamId id, String reason) {
        state.reportLimitReached("stream " + id, "stream-limit");
        fail(id, reason);
    }

    private void fail(StreamId id, String reason) {
        receipts.forget(id);
        state.emit(new LiveEffect.PublisherFailed(id, reason));
    }

    private void start(StreamState stream) {
        String refusal = state.topicBudget.refuseLocalTopic(stream.id.topic());
        if (refusal != null) {
            fail(stream.id, refusal);
            return;
        }
        stream.topic = state.topic(stream.id.topic());
        state.add(stream);
        stream.restartLog(StreamPosition.START);
        state.memory.logOpened();
        subscribers.streamBegan(stream);
        announcer.announceToNeighbours(stream);
        state.touch(stream);
    }

    void requestReceipt(StreamId id, long number, long end) {
        Waiting publisher = waiting.get(id);
        StreamState stream = publisher == null ? state.streams.get(id) : publisher.stream();
        if (stream == null || !stream.local) {
            fail(id, "the publisher is not open on this node");
        } else {
            receipts.onRequested(stream, number, end);
            announcer.acknowledgementAwaited(stream, end);
        }
    }

    /** Removes a publisher that was closed while it was waiting, and so has no messages. */
    void cancel(StreamId id) {
        if (waiting.remove(id) != null) {
            state.emit(new LiveEffect.DiscardLog(id));
        }
    }

    void leave() {
        waiting.keySet().forEach(id -> fail(id, "this node is leaving the group"));
        waiting.clear();
    }

    void slotFreed() {
        slotFreed = !waiting.isEmpty();
    }

    /** Starts the waiting publishers for which there is a slot, and fails those that have waited too long. */
    void tick() {
        if (!slotFreed && state.nowNanos < nextWakeNanos()) {
            return;
        }
        slotFreed = false;
        new LinkedHashMap<>(waiting).forEach((id, publisher) -> {
            if (state.slots.hasLocalSlot(id)) {
                waiting.remove(id);
                start(publisher.stream());
            } else if (state.nowNanos >= publisher.untilNanos()) {
                waiting.remove(id);
                refuse(
                        id,
                        "it has waited " + WAIT_MAX.toSeconds()
                                + " s for the messages of closed publishers to be delivered; look for a stalled subscription"
                                + " with the policy BLOCK, or raise banyan.live.stream-limit on all members");
            }
        });
    }

    long nextWakeNanos() {
        return waiting.isEmpty()
                ? Long.MAX_VALUE
                : waiting.firstEntry().getValue().untilNanos();
    }
}
