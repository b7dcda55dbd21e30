package dev.banyan.overlay.engine.live.core;

/**
 * Decides whether the stream table has room for a stream. {@code banyan.live.stream-limit} applies to the open streams
 * of this node alone, so that one node cannot lock out the others. {@link LiveSettings#streamSlots} bounds the whole
 * table, in which ended streams remain until all members have them.
 */
final class StreamSlots {
    /**
     * The last {@code 1 / RESERVE_DIVISOR} of the table is reserved. A topic whose ended streams already fill more than
     * half of the table may not use that part for new streams from this node or its children.
     */
    private static final int RESERVE_DIVISOR = 4;

    private final LiveState state;
    private int localCount;
    private int localOpenCount;
    private int endedCount;

    StreamSlots(LiveState state) {
        this.state = state;
    }

    /** Adds a stream to the counts ({@code delta} 1) or removes it (-1), as open or ended according to its state. */
    void count(StreamState stream, int delta) {
        localCount += stream.local ? delta : 0;
        if (stream.isEnded()) {
            endedCount += delta;
            stream.topic.endedStreamCount += delta;
        } else if (stream.local) {
            localOpenCount += delta;
        }
    }

    boolean hasEndedStreams() {
        return endedCount > 0;
    }

    boolean isAtOpenLimit() {
        return localOpenCount >= state.settings.streamLimit();
    }

    /**
     * Whether a slot is free.
     *
     * @param fromBelow whether the stream comes from this node or a child, so that its publisher can be made to wait.
     *     Only then does {@link #RESERVE_DIVISOR} apply.
     */
    boolean hasSlot(StreamId id, boolean fromBelow) {
        return state.streams.size() < state.settings.streamSlots() && !(fromBelow && crowdsOutOthers(id.topic()));
    }

    /**
     * Whether a local publisher can start. A node keeps its own ended streams well below the size of the table, because
     * its ancestors also need slots for the streams of other nodes, and a refusal there costs seconds. The
     * table of Banyan 0.3.0 has only {@code banyan.live.stream-limit} slots.
     */
    boolean hasLocalSlot(StreamId id) {
        int limit = state.settings.streamLimit();

        TopicState topic = state.topics.get(id.topic());
        return !isAtOpenLimit()
                && localCount < 2 * limit
                && (topic == null || topic.endedStreamCount < limit)
                && (state.olderMember.isEmpty() || state.streams.size() < limit)
                && hasSlot(id, true);
    }

    /**
     * Ended streams accumulate when a slow subscriber with the policy {@link SlowPolicy#BLOCK} has not read them. Those
     * that are waiting for disconnected members do not count against the topic.
     */
    private boolean crowdsOutOthers(String name) {
        int slots = state.settings.streamSlots();
        TopicState topic = state.topics.get(name);
        return topic != null
                && state.streams.size() >= slots - slots / RESERVE_DIVISOR
                && topic.endedStreamCount > slots / 2
                && topic.streams.values().stream()
                                .filter(stream -> stream.isEnded() && !stream.frozen)
                                .count()
                        > slots / 2;
    }
}
