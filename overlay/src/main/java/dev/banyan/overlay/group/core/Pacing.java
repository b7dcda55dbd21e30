package dev.banyan.overlay.group.core;

import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.Optional;

/** Reports traffic to {@code Attachment}, and slows keep-alives and the tree builder while the tree is idle. */
final class Pacing {
    /** Traffic is reported to the tree at most this often, so that most messages cost only a comparison. */
    private static final long TRAFFIC_REPORT_INTERVAL_NANOS =
            Duration.ofSeconds(1).toNanos();

    /** Keep-alives detect a frozen neighbour, so they are more frequent than the heartbeats of an idle tree. */
    private static final int KEEP_ALIVES_PER_HEARTBEAT = 2;

    private final GroupActions actions;
    private long reportDueNanos = TreeProtocol.NEVER;
    private long nextTrafficReportNanos = Long.MIN_VALUE;
    private boolean transferring;
    private boolean treeSettled;

    Pacing(GroupActions actions) {
        this.actions = actions;
    }

    /** This node has published or received a message, changed a value or sent a query. */
    void recordTraffic(long nowNanos) {
        if (nowNanos >= nextTrafficReportNanos) {
            nextTrafficReportNanos = nowNanos + TRAFFIC_REPORT_INTERVAL_NANOS;
            reportDueNanos = nowNanos;
        }
    }

    /** A transfer has begun on this node, or the last one has ended. */
    void setTransferring(long nowNanos, boolean underWay) {
        transferring = underWay;
        reportDueNanos = nowNanos;
    }

    long nextWakeNanos() {
        return reportDueNanos;
    }

    /** Returns and clears the pending activity report, from which the attachment decides whether it needs heartbeats at the full rate. */
    Optional<Input> takeActivity() {
        if (reportDueNanos == TreeProtocol.NEVER) {
            return Optional.empty();
        }
        reportDueNanos = TreeProtocol.NEVER;
        return Optional.of(new Input.Activity(transferring));
    }

    /** Applies the keep-alive rate of a {@code Pace}. Both ends call this for each parent-to-child message. */
    void onMessageToChild(TreeLink link, TreeMessage message) {
        if (message instanceof AttachMessage.Pace pace) {
            actions.setKeepAliveInterval(link.number, pace.intervalNanos() / KEEP_ALIVES_PER_HEARTBEAT);
        }
    }

    /** Notifies the builder when the tree has settled, or has started to change. */
    void setTreeSettled(boolean isSettled) {
        if (isSettled != treeSettled) {
            treeSettled = isSettled;
            actions.tellBuilder(new Input.IdleChanged(isSettled));
        }
    }
}
