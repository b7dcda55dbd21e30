package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.AdminBackend;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The state of a node's topic routes. It outlives an {@link AdminServer}, which stops with its ActorSystem. */
public final class TopicGateway {
    final TopicTokens tokens;
    final SharedPublishers publishers;
    final DurableSessions sessions = new DurableSessions();
    final IdempotencyKeys<HttpResponse> keys = new IdempotencyKeys<>(IdempotencyKeys.KEYS_MAX, System::nanoTime);

    /** Distinguishes the event IDs of this run of the node from all others. */
    final long run = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);

    public TopicGateway(AdminBackend backend, TopicTokens tokens) {
        this.tokens = tokens;
        this.publishers = new SharedPublishers(backend.topics());
    }
}
