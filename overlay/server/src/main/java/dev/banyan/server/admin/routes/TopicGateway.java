package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.AdminBackend;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** State shared by the HTTP routes for topics. Outlives an {@link AdminServer}, which stops with its ActorSystem. */
public final class TopicGateway {
    final TopicTokens tokens;
    final SharedPublishers publishers;
    final DurableSessions sessions = new DurableSessions();
    final IdempotencyKeys<KeyedPublication.Result> idempotencyKeys =
            new IdempotencyKeys<>(IdempotencyKeys.KEYS_MAX, System::nanoTime);

    /** A random number in the IDs of Server-Sent Events, to tell this run's IDs from those of other runs or nodes. */
    final long runId = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE);

    /** Empty without a state directory. */
    final Optional<KeyJournal> journal;

    public TopicGateway(AdminBackend backend, TopicTokens tokens, Optional<Path> stateDirectory) {
        this.journal = stateDirectory.map(directory ->
                new KeyJournal(directory, newJournalExecutor(), System::currentTimeMillis, System::nanoTime));
        this.tokens = tokens;
        this.publishers = new SharedPublishers(backend.topics());
    }

    /** The single thread ends when idle. The queue needs no limit, because only requests in progress add tasks. */
    private static Executor newJournalExecutor() {
        return new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("banyan-idempotency-keys", true));
    }
}
