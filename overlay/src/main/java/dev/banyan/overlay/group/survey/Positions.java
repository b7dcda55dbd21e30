package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.net.link.LinkCounters;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Builds descriptions of a node's position in the tree, for surveys. */
public final class Positions {
    private static final LinkCounters.PeerBytes NO_TRAFFIC = new LinkCounters.PeerBytes(0, 0);

    private Positions() {}

    /** Returns this node's position. Call on the group's event loop; the cost does not depend on the size of the subtree. */
    public static TreeSurvey.Member of(NodeId self, Attachment tree, LinkCounters counters) {
        Map<String, LinkCounters.PeerBytes> trafficByPeer = counters.peers();
        List<TreeSurvey.Neighbour> neighbours = new ArrayList<>();
        tree.parent().ifPresent(parent -> neighbours.add(neighbour(parent, false, tree, trafficByPeer)));
        tree.children().stream()
                .sorted(Comparator.comparing(NodeId::name))
                .forEach(child -> neighbours.add(neighbour(child, true, tree, trafficByPeer)));
        return new TreeSurvey.Member(
                self.name(),
                tree.parent().map(NodeId::name),
                tree.isAttached(),
                tree.coordinateErrorP50(),
                tree.slots(),
                neighbours);
    }

    private static TreeSurvey.Neighbour neighbour(
            NodeId node, boolean child, Attachment tree, Map<String, LinkCounters.PeerBytes> trafficByPeer) {
        LinkCounters.PeerBytes traffic = trafficByPeer.getOrDefault(node.name(), NO_TRAFFIC);
        return new TreeSurvey.Neighbour(
                node.name(),
                child,
                Duration.ofNanos(tree.rttNanos(node)),
                traffic.bytesSent(),
                traffic.bytesReceived());
    }
}
