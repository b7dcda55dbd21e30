package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.live.core.LiveCore;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;

/**
 * How this node leaves its group. Live streams leave first, since others reach their last messages through this node's place in the tree.
 * Transfers follow, whose results take the same way. The tree comes last. Each step has its own time-out.
 */
final class Departure {
    private enum Step {
        NOT_ASKED,
        /** Publishers write their last words. */
        PUBLISHERS,
        /** All members that count get those. */
        STREAMS,
        TRANSFERS,
        TREE
    }

    private final GroupCore group;
    private final GroupActions actions;
    private final long streamsNanos;
    private Step step = Step.NOT_ASKED;
    private long untilNanos = TreeProtocol.NEVER;

    /** @param streamsNanos most time for what publishers of this node said to reach all */
    Departure(GroupCore group, GroupActions actions, long streamsNanos) {
        this.group = group;
        this.actions = actions;
        this.streamsNanos = streamsNanos;
    }

    void begin(long nowNanos) {
        if (step != Step.NOT_ASKED) {
            return;
        }
        actions.closePublishers();
        if (group.hasStreams()) {
            step = Step.PUBLISHERS;
            untilNanos = nowNanos + streamsNanos;
        } else {
            leaveTransfers();
        }
    }

    void publishersClosed() {
        if (step == Step.PUBLISHERS) {
            step = Step.STREAMS;
            group.tellStreams(LiveCore::leave);
        }
    }

    /** Live streams have moved. */
    void look() {
        if (step == Step.STREAMS && group.areStreamsDrained()) {
            leaveTransfers();
        }
    }

    void tick(long nowNanos) {
        if (nowNanos < untilNanos) {
            return;
        }
        actions.publishersUnheard();
        publishersClosed();
        if (step == Step.STREAMS) {
            leaveTransfers();
        }
    }

    private void leaveTransfers() {
        step = Step.TRANSFERS;
        untilNanos = TreeProtocol.NEVER;
        group.leaveTransfers();
    }

    /** @param unanswered transfers whose sources may not know how they ended here */
    void transfersLeft(List<TransferId> unanswered) {
        if (!unanswered.isEmpty()) {
            actions.resultsUnheard(unanswered);
        }
        step = Step.TREE;
        group.deregister();
        Input leave = new Input.LeaveRequested();
        actions.tellBuilder(leave);
        group.tellTree(leave);
    }

    /** Whether {@link #look} waits for the streams. */
    boolean awaitsStreams() {
        return step == Step.STREAMS;
    }

    long nextWakeNanos() {
        return untilNanos;
    }
}
