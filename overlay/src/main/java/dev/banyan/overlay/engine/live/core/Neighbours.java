package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Handles the opening and closing of this node's tree links, and cleans up the state of closed links. */
record Neighbours(
        LiveState state,
        Interests interests,
        Upstreams upstreams,
        LiveRoster roster,
        LiveReports reports,
        RootTasks rootTasks) {
    void opened(int linkNumber, NodeId peer, LinkRole role) {
        PeerLink link = new PeerLink(linkNumber, peer, role, state.settings.unsentLimitBytes());
        state.links.put(link.number, link);
        interests.linkOpened(link);
        if (link.isChild()) {
            rootTasks.sendRecentDepartures(link);
        } else {
            state.parent = link;
            reports.reportFullState();
        }
    }

    void closed(int linkNumber, boolean processGone) {
        PeerLink link = state.links.get(linkNumber);
        if (link != null) {
            removeLink(link, processGone);
        }
    }

    void setSuspected(int linkNumber, boolean suspected) {
        PeerLink link = state.links.get(linkNumber);
        if (link != null) {
            link.suspected = suspected;
            link.channels.values().forEach(channel -> state.touch(channel.stream));
        }
    }

    void closeForProtocolError(PeerLink link, String detail) {
        state.counters.protocolErrors++;
        state.emit(new LiveEffect.FailLink(link.number, detail));
        removeLink(link, false);
    }

    private void removeLink(PeerLink link, boolean processGone) {
        state.links.remove(link.number);
        interests.linkClosed(link);
        reports.refusals.invalidate();
        TreeSet<StreamId> excludedStreams = new TreeSet<>();
        for (Channel channel : link.channels.values()) {
            StreamState stream = channel.stream;
            if (channel.excluded) {
                excludedStreams.add(stream.id);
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
            roster.childLinkClosed(link.peer, processGone || link.leaving, excludedStreams);
        }
        if (state.parent == link) {
            state.parent = newestParentLink();
            if (state.parent != null) {
                reports.reportFullState();
                for (Channel channel : state.parent.channels.values()) {
                    rootTasks.adoptFloor(channel);
                }
            }
        }
    }

    private @Nullable PeerLink newestParentLink() {
        PeerLink latest = null;
        for (PeerLink link : state.links.values()) {
            latest = link.isChild() ? latest : link;
        }
        return latest;
    }
}
