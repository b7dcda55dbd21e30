package dev.banyan.overlay.node.member;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.engine.bulk.TransferSample;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.transfers.RecipientStatus;
import dev.banyan.overlay.files.transfers.TransferHistory;
import dev.banyan.overlay.group.status.Bottleneck;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Collects the samples that a {@link BottleneckSearch} needs, and responds to queries for samples. Thread-safe; no method blocks. */
final class BottleneckSurvey {
    static final String TOPIC = QueryService.RESERVED_PREFIX + "transfer-sample";

    private static final int ROUNDS_MAX = 3;

    /** A busy node needs seconds for its first sample, because it loads the codec. */
    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(6);

    /** The limit for all rounds together. Shorter than the default timeout of an admin request. */
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    private final String self;
    private final TransferHistory history;
    private final Supplier<? extends Collection<String>> members;
    private final Questions<String, TransferSample> questions;

    /**
     * @param members the names of the group's members
     * @param sampler samples a transfer on this node
     */
    BottleneckSurvey(
            String self,
            QueryService queries,
            TransferHistory history,
            Supplier<? extends Collection<String>> members,
            Function<TransferId, CompletionStage<TransferSample>> sampler) {
        this.self = self;
        this.history = history;
        this.members = members;
        this.questions = queries.reservedQuestions(TOPIC, TopicCodec.text(), TopicCodec.cbor(TransferSample.class));
        questions.answerLater(id -> CompletableFuture.completedStage(id)
                .thenApply(TransferId::parse)
                .thenCompose(sampler));
    }

    /**
     * Finds the bottleneck of this node or, on the source, of the recipient furthest behind. Takes 1 to 9 s.
     *
     * @return empty, at once, if no such member is receiving
     */
    CompletionStage<Optional<Bottleneck>> find(TransferId id) {
        return recipientToExamine(id)
                .map(member -> search(id, member, new TreeMap<>(), ROUNDS_MAX)
                        .toCompletableFuture()
                        .completeOnTimeout(
                                new Bottleneck(member, Bottleneck.Cause.UNKNOWN, "", "", ""),
                                TIMEOUT.toMillis(),
                                TimeUnit.MILLISECONDS)
                        .thenApply(Optional::of))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
    }

    private Optional<String> recipientToExamine(TransferId id) {
        if (history.transfer(id)
                .filter(status -> status.state() == TransferStatus.State.RECEIVING)
                .isPresent()) {
            return Optional.of(self);
        }
        return history.recipients(id).stream()
                .filter(recipient -> recipient.state() == RecipientStatus.State.RECEIVING
                        || recipient.state() == RecipientStatus.State.WAITING)
                .min(Comparator.comparingLong(RecipientStatus::verifiedBytes))
                .map(RecipientStatus::member);
    }

    private CompletionStage<Bottleneck> search(
            TransferId id, String member, Map<String, TransferSample> samples, int roundsLeft) {
        BottleneckSearch.Result result = BottleneckSearch.of(member, id.source(), samples);
        if (result.wanted().isEmpty() || roundsLeft == 0) {
            return CompletableFuture.completedStage(result.bottleneck());
        }
        return ask(id, result.wanted()).thenCompose(responses -> {
            result.wanted().forEach(node -> samples.put(node, responses.getOrDefault(node, TransferSample.NONE)));
            return search(id, member, samples, roundsLeft - 1);
        });
    }

    private CompletionStage<Map<String, TransferSample>> ask(TransferId id, List<String> nodes) {
        List<String> present = nodes.stream().filter(members.get()::contains).toList();
        // An empty list would address all members.
        return present.isEmpty()
                ? CompletableFuture.completedStage(Map.of())
                : questions.ask(id.toString(), ROUND_TIMEOUT, present).thenApply(GatheredAnswers::byMember);
    }
}
