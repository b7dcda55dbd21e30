package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.link.LinkCounters;
import dev.banyan.tree.actor.TreeView;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Answers surveys: tells whoever asks what this node's place in a group's tree is, and why. Ends with the tree builder. */
public final class SurveyResponder {
    private static final LinkCounters.PeerBytes NONE = new LinkCounters.PeerBytes(0, 0);

    private SurveyResponder() {}

    /**
     * The actor.
     *
     * @param tree the tree builder
     * @param look asks it
     * @param lastPlace why this node has its place
     * @param counters of the node's links
     */
    public static Behavior<SurveyMail> create(
            NodeId self,
            ActorRef<?> tree,
            Supplier<CompletableFuture<TreeView>> look,
            LastPlacement lastPlace,
            LinkCounters counters) {
        return Behaviors.setup(context -> {
            context.watch(tree);
            return Behaviors.receive(SurveyMail.class)
                    .onMessage(SurveyMail.Describe.class, question -> {
                        // The answer may come on another thread; telling is all that happens there.
                        var unused = look.get()
                                .thenAccept(view -> question.replyTo().tell(description(self, view, counters.peers())));
                        return Behaviors.same();
                    })
                    .onMessage(SurveyMail.Explain.class, question -> {
                        question.replyTo().tell(Explanation.of(lastPlace.event()));
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, signal -> Behaviors.stopped())
                    .build();
        });
    }

    private static SurveyMail.Description description(
            NodeId self, TreeView view, SortedMap<String, LinkCounters.PeerBytes> bytes) {
        List<SurveyMail.Neighbour> neighbours = new ArrayList<>();
        view.parent().ifPresent(parent -> neighbours.add(neighbour(parent, false, view.parentRttNanos(), bytes)));
        view.childRttNanos().forEach((child, rtt) -> neighbours.add(neighbour(child, true, rtt, bytes)));
        return new SurveyMail.Description(
                self,
                view.parent(),
                view.attached(),
                view.coordinateErrorP50(),
                view.slots(),
                view.subtree().size() + 1,
                neighbours);
    }

    private static SurveyMail.Neighbour neighbour(
            NodeId node, boolean child, long rttNanos, SortedMap<String, LinkCounters.PeerBytes> bytes) {
        LinkCounters.PeerBytes b = bytes.getOrDefault(node.name(), NONE);
        return new SurveyMail.Neighbour(node, child, rttNanos, b.bytesSent(), b.bytesReceived());
    }
}
