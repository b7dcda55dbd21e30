package dev.banyan.overlay.group.survey;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Responds to the surveys that core nodes send over Pekko remoting when their query along the tree did not reach
 * this node. Runs only on core nodes, and stops with the tree builder.
 */
public final class SurveyResponder {
    private SurveyResponder() {}

    /**
     * Creates the actor.
     *
     * @param treeBuilder watched only, so that this actor stops with it
     * @param position queries this node's position
     * @param lastPlacement why this node has its position
     */
    public static Behavior<SurveyMail> create(
            ActorRef<?> treeBuilder,
            Supplier<CompletableFuture<SurveyMail.Description>> position,
            LastPlacement lastPlacement) {
        return Behaviors.setup(context -> {
            context.watch(treeBuilder);
            return Behaviors.receive(SurveyMail.class)
                    .onMessage(SurveyMail.Describe.class, question -> {
                        // The callback may run outside this actor's thread. That is safe, as it only sends the reply.
                        var _ = position.get().thenAccept(question.replyTo()::tell);
                        return Behaviors.same();
                    })
                    .onMessage(SurveyMail.Explain.class, question -> {
                        question.replyTo().tell(PlacementMessages.toMessage(lastPlacement.event()));
                        return Behaviors.same();
                    })
                    .onSignal(Terminated.class, _ -> Behaviors.stopped())
                    .build();
        });
    }
}
