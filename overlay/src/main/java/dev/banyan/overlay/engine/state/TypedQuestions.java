package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.QueryResult;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.core.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Questions of one topic, with the codecs of the application. */
final class TypedQuestions<Q, A> implements Questions<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(TypedQuestions.class);

    private final String topic;
    private final ValueCodec<Q> questions;
    private final ValueCodec<A> answers;
    private final QueryService desk;

    TypedQuestions(String topic, TopicCodec<Q> questions, TopicCodec<A> answers, QueryService desk) {
        this.topic = topic;
        this.questions = new ValueCodec<>(questions);
        this.answers = new ValueCodec<>(answers);
        this.desk = desk;
    }

    @Override
    public CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost, List<String> members) {
        return query(question, atMost, members).thenApply(QueryResult::answers);
    }

    @Override
    public CompletionStage<QueryResult<A>> query(Q question, Duration atMost, List<String> members) {
        Value asked = desk.checked(questions.encode(question, aQuestion()), has -> "the query has " + has);
        return desk.ask(topic, asked, atMost, members).thenApply(this::read);
    }

    private QueryResult<A> read(QueryService.Gathered gathered) {
        SortedMap<String, A> byMember = new TreeMap<>();
        List<String> without = new ArrayList<>();
        SortedMap<String, String> failures = new TreeMap<>();
        gathered.byMember().forEach((member, answer) -> {
            answer.failure().ifPresent(reason -> failures.put(member, QueryService.printable(reason)));
            Optional<Value> value = answer.value();
            if (value.isEmpty()) {
                without.add(member);
            } else {
                try {
                    byMember.put(
                            member, answers.decode(value.get(), "the response of " + member + " to " + aQuestion()));
                } catch (OverlayException e) {
                    LOG.warn("{}", e.getMessage());
                    failures.put(member, String.valueOf(e.getMessage()));
                    without.add(member);
                }
            }
        });
        return new QueryResult<>(new GatheredAnswers<>(byMember, without, gathered.silent()), failures);
    }

    private String aQuestion() {
        return "query " + topic;
    }

    @Override
    public AutoCloseable answer(Function<Q, A> how) {
        return register(desk.restrictedByDefault(topic, blocking(how)));
    }

    @Override
    public AutoCloseable answer(List<String> from, Function<Q, A> how) {
        return register(desk.restricted(from, blocking(how)));
    }

    @Override
    public AutoCloseable answerLater(Function<Q, CompletionStage<A>> how) {
        return register(desk.restrictedByDefault(topic, asynchronous(how)));
    }

    @Override
    public AutoCloseable answerLater(List<String> from, Function<Q, CompletionStage<A>> how) {
        return register(desk.restricted(from, asynchronous(how)));
    }

    private QueryService.Answerer blocking(Function<Q, A> how) {
        return question -> CompletableFuture.supplyAsync(
                () -> written(how.apply(questions.decode(question, aQuestion()))), desk.threads());
    }

    private QueryService.Answerer asynchronous(Function<Q, CompletionStage<A>> how) {
        return question -> how.apply(questions.decode(question, aQuestion()))
                .thenApply(this::written)
                .toCompletableFuture();
    }

    private AutoCloseable register(QueryService.Answerer answerer) {
        desk.answer(topic, answerer);
        return () -> desk.end(topic, answerer);
    }

    private Optional<Value> written(A answer) {
        return Optional.of(desk.checked(
                answers.encode(answer, "the response to " + aQuestion()), has -> "the response has " + has));
    }
}
