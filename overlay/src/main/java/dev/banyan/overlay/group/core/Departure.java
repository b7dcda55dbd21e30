package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.live.core.LiveCore;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;

/**
 * Leaves a group in steps with separate timeouts: first the topic streams, then the transfers, and finally the tree. The tree
 * comes last because the final messages and transfer results travel over this node's tree links.
 */
final class Departure {
    private enum Step {
        NOT_LEAVING,
        /** Publishers append their last messages. */
        PUBLISHERS,
        /** The node waits until its last messages have been acknowledged. */
        STREAMS,
        TRANSFERS,
        TREE
    }

    private final GroupCore group;
    private final GroupActions actions;
    private final long streamsTimeoutNanos;
    private Step step = Step.NOT_LEAVING;
    private long deadlineNanos = TreeProtocol.NEVER;

    /** @param streamsTimeoutNanos the total time allowed for publishers to close and their messages to be acknowledged */
    Departure(GroupCore group, GroupActions actions, long streamsTimeoutNanos) {
        this.group = group;
        this.actions = actions;
        this.streamsTimeoutNanos = streamsTimeoutNanos;
    }

    void begin(long nowNanos) {
        if (step != Step.NOT_LEAVING) {
            return;
        }
        actions.closePublishers();
        if (group.hasStreams()) {
            step = Step.PUBLISHERS;
            deadlineNanos = nowNanos + streamsTimeoutNanos;
        } else {
            leaveTransfers();
        }
    }

    void publishersClosed() {
        if (step == Step.PUBLISHERS) {
            step = Step.STREAMS;
            group.tellStreamsIfCreated(LiveCore::leave);
        }
    }

    void proceedIfDrained() {
        if (step == Step.STREAMS && group.areStreamsDrained()) {
            leaveTransfers();
        }
    }

    void tick(long nowNanos) {
        if (nowNanos < deadlineNanos) {
            return;
        }
        actions.publishersTimedOut();
        publishersClosed();
        if (step == Step.STREAMS) {
            leaveTransfers();
        }
    }

    private void leaveTransfers() {
        step = Step.TRANSFERS;
        deadlineNanos = TreeProtocol.NEVER;
        group.leaveTransfers();
    }

    /** @param unacknowledged the transfers whose sources have not acknowledged this node's results */
    void transfersLeft(List<TransferId> unacknowledged) {
        if (!unacknowledged.isEmpty()) {
            actions.resultsTimedOut(unacknowledged);
        }
        step = Step.TREE;
        group.deregister();
        group.tellBuilderAndTree(new Input.LeaveRequested());
    }

    boolean awaitsStreams() {
        return step == Step.STREAMS;
    }

    long nextWakeNanos() {
        return deadlineNanos;
    }
}
