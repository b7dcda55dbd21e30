package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.group.membership.GroupAddress;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;

/**
 * Asks another core node ({@link SurveyResponder}) for its position in the tree. Uses Pekko remoting, which may open a
 * connection. Each returned stage fails if the member does not respond within {@code timeout}. Works only between core
 * nodes. Thread-safe.
 */
public record ControlSurvey(NodeActors system, String group, Duration timeout) {
    /** The member's position in the tree. */
    public CompletionStage<TreeSurvey.Member> askPosition(NodeId member) {
        return this.<SurveyMail.Description>ask(member, SurveyMail.Describe::new)
                .thenApply(Positions::of);
    }

    /** The number of members in the tree, including the root; 0 if the given node is not a root. */
    public CompletionStage<Integer> askMemberCount(NodeId root) {
        return this.<SurveyMail.Description>ask(root, SurveyMail.Describe::new)
                .thenApply(description ->
                        description.parent().isEmpty() && description.attached() ? description.members() : 0);
    }

    /** The last change of the member's position; empty if the member has never had a position. */
    public CompletionStage<Optional<OverlayEvent>> askLastChange(NodeId member) {
        return this.<SurveyMail.Explained>ask(member, SurveyMail.Explain::new).thenApply(PlacementMessages::toEvent);
    }

    private <R> CompletionStage<R> ask(NodeId member, Function<ActorRef<R>, SurveyMail> request) {
        ActorRef<SurveyMail> responder =
                system.resolve(GroupAddress.describerPath(system.system().name(), group, member));
        return ListenerThreads.detach(AskPattern.ask(responder, request, timeout, system.scheduler()));
    }
}
