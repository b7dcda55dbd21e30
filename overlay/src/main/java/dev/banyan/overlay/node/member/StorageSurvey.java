package dev.banyan.overlay.node.member;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.storage.StorageUsage;
import dev.banyan.overlay.engine.state.QueryService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends and answers queries for disk usage. Askers are not verified, so answering must change nothing. Thread-safe. */
public final class StorageSurvey {
    static final String TOPIC = QueryService.RESERVED_PREFIX + "storage-usage";

    /** Long, because each member scans all its files. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final int ITEMIZED_ENTRIES_MAX = 20;

    /** A result is reused for this multiple of the time that measuring took, so repeated queries cause little load. */
    private static final int REUSE_FACTOR = 10;

    private final Questions<String, StorageUsage> questions;
    private final Supplier<StorageUsage> measureUsage;
    private @Nullable StorageUsage cachedUsage;
    private long expiryNanos;

    /** @param measureUsage measures this member's disk usage; may block */
    StorageSurvey(QueryService queries, Supplier<StorageUsage> measureUsage) {
        this.measureUsage = measureUsage;
        this.questions = queries.reservedQuestions(TOPIC, TopicCodec.text(), TopicCodec.cbor(StorageUsage.class));
        questions.answer(_ -> ownUsage());
    }

    private synchronized StorageUsage ownUsage() {
        long startNanos = System.nanoTime();
        if (cachedUsage == null || startNanos - expiryNanos >= 0) {
            cachedUsage = measureUsage.get().abbreviated(ITEMIZED_ENTRIES_MAX);
            expiryNanos = startNanos + REUSE_FACTOR * (System.nanoTime() - startNanos);
        }
        return cachedUsage;
    }

    /** Asks the members that match a selector, or all. Does not block. */
    public CompletionStage<GatheredAnswers<StorageUsage>> ask(Optional<Selector> memberSelector) {
        return questions.ask(
                "",
                TIMEOUT,
                memberSelector.map(selector -> selector.restrict(List.of())).orElse(List.of()));
    }
}
