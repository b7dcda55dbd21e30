package dev.banyan.overlay.node.member;

import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.core.StateMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Asks the root for its statistics of topics, because only those cover all members. Thread-safe. */
final class TopicSurvey {
    static final String TOPIC = StateMessage.Asked.TO_ROOT_PREFIX + "topic-statistics";

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Questions<String, TopicStatistics[]> questions;

    TopicSurvey(QueryService queries, Supplier<CompletionStage<List<TopicStatistics>>> known) {
        this.questions = queries.reservedQuestions(TOPIC, TopicCodec.text(), TopicCodec.cbor(TopicStatistics[].class));
        questions.answerLater(_ -> known.get().thenApply(all -> all.toArray(TopicStatistics[]::new)));
    }

    /** The result is empty if the root is silent, runs Banyan 0.3.0, or has more topics than fit into a response. */
    CompletionStage<Optional<List<TopicStatistics>>> ask(String root) {
        return questions
                .ask("", TIMEOUT, List.of(root))
                .thenApply(answers ->
                        Optional.ofNullable(answers.byMember().get(root)).map(List::of));
    }
}
