package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.deploy.core.Permits;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.Callbacks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a member's requests for content and permits to the root of the tree, and grants permits when this node is the root. Thread-safe. */
public final class RootRequests {
    private static final Logger LOG = LoggerFactory.getLogger(RootRequests.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final DeployHost host;
    private final Questions<Permits.Request, Permits.Reply> permitQuery;
    private final Questions<DeployMessages.Want, String> contentQuery;

    /** Guarded by itself. */
    private final Permits permits;

    /** @param onContentRequest receives the members' requests for content, on the event loop */
    public RootRequests(DeployHost host, QueryService queries, Consumer<DeployMessages.Want> onContentRequest) {
        this.host = host;
        this.permits = new Permits(host.nowNanos());
        this.permitQuery = queries.reservedQuestions(
                StateMessage.Asked.TO_ROOT_PREFIX + "deploy-permit",
                DeployMessages.PERMIT_REQUEST,
                DeployMessages.PERMIT_REPLY);
        this.contentQuery = queries.reservedQuestions(
                StateMessage.Asked.TO_ROOT_PREFIX + "deploy-content", DeployMessages.WANT, TopicCodec.text());
        permitQuery.answerLater(request -> {
            synchronized (permits) {
                permits.becameRoot(host.rootSinceNanos());
                return CompletableFuture.completedStage(permits.handle(host.nowNanos(), request));
            }
        });
        contentQuery.answerLater(want -> {
            onContentRequest.accept(want);
            return CompletableFuture.completedStage("");
        });
    }

    public void requestPermit(Permits.Request request, Consumer<Permits.Reply> reply) {
        ask(permitQuery, request, reply);
    }

    public void requestContent(DeployMessages.Want want) {
        ask(contentQuery, want, _ -> {});
    }

    private <Q, A> void ask(Questions<Q, A> query, Q request, Consumer<A> reply) {
        host.root()
                .thenComposeAsync(root -> query.ask(request, TIMEOUT, List.of(root.orElseThrow())), Callbacks.POOL)
                .thenAccept(answers -> answers.byMember().values().forEach(reply))
                .exceptionally(failure -> {
                    LOG.debug("a request to the root failed and will be repeated", failure);
                    return null;
                });
    }
}
