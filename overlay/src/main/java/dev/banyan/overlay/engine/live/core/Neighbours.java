package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Handles the opening and closing of this node's tree links, and cleans up the state of closed links. */
final class Neighbours {
    private final LiveState state;
    private final Interests interests;
    private final Upstreams upstreams;
    private final LiveRoster roster;
    private final LiveReports reports;
    private final RootTasks rootDuty;

    Neighbours(
            LiveState state,
            Interests interests,
            Upstreams upstreams,
            LiveRoster roster,
            LiveReports reports,
            RootTasks rootDuty) {
        this.state = state;
        this.interests = interests;
        this.upstreams = upstreams;
        this.roster = roster;
        this.reports = reports;
        this.rootDuty = rootDuty;
    }

    void opened(int number, NodeId peer, LinkRole role) {
        PeerLink link = new PeerLink(number, peer, role, state.settings.unsentLimitBytes());
        state.links.put(link.number, link);
        interests.linkOpened(link);
        if (link.isChild()) {
            rootDuty.sendRecentDepartures(link);
        } else {
            state.parent = link;
            reports.reportFullState();
        }
    }

    void closed(int number, boolean processGone) {
        PeerLink link = state.links.get(number);
        if (link != null) {
            removeLink(link, processGone);
        }
    }

    void setSuspected(int number, boolean suspected) {
        PeerLink link = state.links.get(number);
        if (link != null) {
            link.suspected = suspected;
            link.channels.values().forEach(channel -> state.touch(channel.stream));
        }
    }

    void fail(PeerLink link, String detail) {
        state.counters.protocolErrors++;
        state.emit(new LiveEffect.FailLink(link.number, detail));
        removeLink(link, false);
    }

    private void removeLink(PeerLink link, boolean processGone) {
        state.links.remove(link.number);
        interests.linkClosed(link);
        reports.refusals.invalidate();
        TreeSet<StreamId> excludedFrom = new TreeSet<>();
        for (Channel channel : link.channels.values()) {
            StreamState stream = channel.stream;
            if (channel.excluded) {
                excludedFrom.add(stream.id);
            }
            stream.removeChannel(channel);
            channel.sendCursor.close();
            if (stream.upstream == channel) {
                stream.upstream = null;
                state.memory.releaseReservation(stream);
            }
            upstreams.cancelGrantAhead(channel);
            state.touch(stream);
        }
        if (link.isChild()) {
            roster.staleCounts.linkClosed(link);
            roster.childLinkClosed(link.peer, processGone || link.leaving, excludedFrom);
        }
        if (state.parent == link) {
            state.parent = latestParent();
            if (state.parent != null) {
                reports.reportFullState();
                for (Channel channel : state.parent.channels.values()) {
                    rootDuty.adoptFloor(channel);
                }
            }
        }
    }

    private @Nullable PeerLink latestParent() {
        PeerLink latest = null;
        for (PeerLink link : state.links.values()) {
            latest = link.isChild() ? latest : link;
        }
        return latest;
    }
}
