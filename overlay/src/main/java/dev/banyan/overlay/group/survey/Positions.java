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
        return of(describe(self, tree, counters));
    }

    /** As {@link #of(NodeId, Attachment, LinkCounters)}, but as a message for Pekko remoting. */
    public static SurveyMail.Description describe(NodeId self, Attachment tree, LinkCounters counters) {
        Map<String, LinkCounters.PeerBytes> trafficByPeer = counters.peers();
        List<SurveyMail.Neighbour> neighbours = new ArrayList<>();
        tree.parent().ifPresent(parent -> neighbours.add(neighbour(parent, false, tree, trafficByPeer)));
        tree.children().forEach(child -> neighbours.add(neighbour(child, true, tree, trafficByPeer)));
        return new SurveyMail.Description(
                self,
                tree.parent(),
                tree.isAttached(),
                tree.coordinateErrorP50(),
                tree.slots(),
                tree.subtreeSize() + 1,
                neighbours);
    }

    private static SurveyMail.Neighbour neighbour(
            NodeId node, boolean child, Attachment tree, Map<String, LinkCounters.PeerBytes> trafficByPeer) {
        LinkCounters.PeerBytes traffic = trafficByPeer.getOrDefault(node.name(), NO_TRAFFIC);
        return new SurveyMail.Neighbour(node, child, tree.rttNanos(node), traffic.bytesSent(), traffic.bytesReceived());
    }

    static TreeSurvey.Member of(SurveyMail.Description description) {
        List<TreeSurvey.Neighbour> neighbours = description.neighbours().stream()
                .sorted(Comparator.comparing(SurveyMail.Neighbour::child)
                        .thenComparing(n -> n.node().name()))
                .map(n -> new TreeSurvey.Neighbour(
                        n.node().name(), n.child(), Duration.ofNanos(n.rttNanos()), n.bytesSent(), n.bytesReceived()))
                .toList();
        return new TreeSurvey.Member(
                description.self().name(),
                description.parent().map(NodeId::name),
                description.attached(),
                description.coordinateErrorP50(),
                description.fanOut(),
                neighbours);
    }
}
