package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.server.admin.TopicToken;
import dev.banyan.server.admin.backend.TopicBackend;
import dev.banyan.server.admin.request.BadRequestException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Flow;
import org.jspecify.annotations.Nullable;

/** The topic permissions of one topic token, or of the admin token. A failed check throws a {@link RefusedException}. */
final class TopicAccess {
    static final TopicAccess ADMIN = new TopicAccess(null);

    private final @Nullable TopicToken token;
    private final SharedKillSwitch revocationSwitch = KillSwitches.shared("topic-token");

    /** One future for each waiting request. {@link PublishRoutes} bounds their number. */
    private final Set<CompletableFuture<?>> waitingRequests = ConcurrentHashMap.newKeySet();

    private volatile boolean revoked;

    TopicAccess(@Nullable TopicToken token) {
        this.token = token;
    }

    boolean isAdmin() {
        return token == null;
    }

    /**
     * The prefix of this token's durable subscription names and idempotency keys. Empty for the admin token. No topic
     * token's prefix begins with another's.
     */
    String namespace() {
        return token == null ? "" : "token." + token.name() + ".";
    }

    boolean isRevoked() {
        return revoked;
    }

    boolean listsWebOrigins() {
        return token != null && !token.origins().isEmpty();
    }

    boolean allowsWebOrigin(String origin) {
        return token != null && token.origins().contains(origin);
    }

    /** Checks that both the token and the node may publish to the topic. */
    void checkPublish(String topic, TopicBackend node) {
        if (token != null && !token.mayPublish(topic)) {
            throw forbidden("publish", topic, token.publish());
        }
        if (!node.mayPublish(topic)) {
            throw new RefusedException(
                    StatusCodes.FORBIDDEN,
                    "banyan.topic.from on this node does not list " + node.nodeName() + " for the topic "
                            + BadRequestException.quoted(topic) + "; publish from a node that it lists");
        }
    }

    void checkSubscribe(String topic) {
        if (token != null && !token.maySubscribe(topic)) {
            throw forbidden("subscribe", topic, token.subscribe());
        }
    }

    void checkSubscribe(TopicFilter pattern) {
        if (token != null && !token.maySubscribe(pattern)) {
            throw forbidden("subscribe", pattern.text(), token.subscribe());
        }
    }

    void checkMayBlock() {
        if (token != null && !token.mayBlock()) {
            throw new RefusedException(
                    StatusCodes.FORBIDDEN,
                    "slow=block makes publishers wait, so it requires 'may-block = true' in this token's entry in banyan.admin.topic-tokens-file");
        }
    }

    /** If the token is revoked, returns the error for a request that has not begun to publish; otherwise empty. */
    Optional<RefusedException> revocationError() {
        return revoked
                ? Optional.of(new RefusedException(
                        StatusCodes.FORBIDDEN, "nothing was published, because the token was revoked or changed"))
                : Optional.empty();
    }

    /** Returns a copy of the stage. The copy fails as soon as the token is revoked; the original is unaffected. */
    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    <T> CompletionStage<T> unlessRevoked(CompletionStage<T> stage) {
        CompletableFuture<T> request = stage.toCompletableFuture().copy();
        waitingRequests.add(request);
        revocationError().ifPresent(request::completeExceptionally);
        return request.whenComplete((_, _) -> waitingRequests.remove(request));
    }

    /** Fails a stream when the token is revoked. */
    <T> Flow<T, T, SharedKillSwitch> untilRevoked() {
        return Flow.fromGraph(revocationSwitch.<T>flow());
    }

    void revoke() {
        revoked = true;
        waitingRequests.forEach(request -> revocationError().ifPresent(request::completeExceptionally));
        revocationSwitch.abort(new OverlayException("the token was revoked or changed"));
    }

    private static RefusedException forbidden(String verb, String topic, List<TopicFilter> allowed) {
        return new RefusedException(
                StatusCodes.FORBIDDEN,
                "this token may not " + verb + " to " + BadRequestException.quoted(topic) + "; its '" + verb
                        + "' patterns in banyan.admin.topic-tokens-file are "
                        + allowed.stream().map(TopicFilter::text).toList());
    }
}
