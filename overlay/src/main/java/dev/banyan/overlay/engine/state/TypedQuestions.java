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

/** Implements {@link Questions} for one topic on top of {@link QueryService}, encoding and decoding with the application's codecs. */
final class TypedQuestions<Q, A> implements Questions<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(TypedQuestions.class);

    private final String topic;
    private final ValueCodec<Q> questionCodec;
    private final ValueCodec<A> answerCodec;
    private final QueryService service;

    TypedQuestions(String topic, TopicCodec<Q> questionCodec, TopicCodec<A> answerCodec, QueryService service) {
        this.topic = topic;
        this.questionCodec = new ValueCodec<>(questionCodec);
        this.answerCodec = new ValueCodec<>(answerCodec);
        this.service = service;
    }

    @Override
    public CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost, List<String> members) {
        return query(question, atMost, members).thenApply(QueryResult::answers);
    }

    @Override
    public CompletionStage<QueryResult<A>> query(Q question, Duration atMost, List<String> members) {
        Value encodedQuestion = service.requireWithinSizeLimit(questionCodec.encode(question, label()), "query");
        return service.ask(topic, encodedQuestion, atMost, members).thenApply(this::toResult);
    }

    private QueryResult<A> toResult(QueryService.GatheredResponses gathered) {
        SortedMap<String, A> byMember = new TreeMap<>();
        List<String> withoutValue = new ArrayList<>();
        SortedMap<String, String> failures = new TreeMap<>();
        gathered.byMember().forEach((member, answer) -> {
            answer.failure().ifPresent(reason -> failures.put(member, QueryService.printable(reason)));
            Optional<Value> value = answer.value();
            if (value.isEmpty()) {
                withoutValue.add(member);
            } else {
                try {
                    byMember.put(
                            member, answerCodec.decode(value.get(), "the response of " + member + " to " + label()));
                } catch (OverlayException e) {
                    LOG.warn("{}", e.getMessage());
                    failures.put(member, String.valueOf(e.getMessage()));
                    withoutValue.add(member);
                }
            }
        });
        return new QueryResult<>(new GatheredAnswers<>(byMember, withoutValue, gathered.silent()), failures);
    }

    private String label() {
        return "query " + topic;
    }

    @Override
    public AutoCloseable answer(Function<Q, A> function) {
        return register(service.restrictedByDefault(topic, blockingResponder(function)));
    }

    @Override
    public AutoCloseable answer(List<String> from, Function<Q, A> function) {
        return register(service.restricted(from, blockingResponder(function)));
    }

    @Override
    public AutoCloseable answerLater(Function<Q, CompletionStage<A>> function) {
        return register(service.restrictedByDefault(topic, asynchronousResponder(function)));
    }

    @Override
    public AutoCloseable answerLater(List<String> from, Function<Q, CompletionStage<A>> function) {
        return register(service.restricted(from, asynchronousResponder(function)));
    }

    private QueryService.Responder blockingResponder(Function<Q, A> function) {
        return question -> CompletableFuture.supplyAsync(
                () -> encodeAnswer(function.apply(questionCodec.decode(question, label()))),
                service.responderExecutor());
    }

    private QueryService.Responder asynchronousResponder(Function<Q, CompletionStage<A>> function) {
        return question -> function.apply(questionCodec.decode(question, label()))
                .thenApply(this::encodeAnswer)
                .toCompletableFuture();
    }

    private AutoCloseable register(QueryService.Responder responder) {
        service.register(topic, responder);
        return () -> service.unregister(topic, responder);
    }

    private Optional<Value> encodeAnswer(A answer) {
        return Optional.of(
                service.requireWithinSizeLimit(answerCodec.encode(answer, "the response to " + label()), "response"));
    }
}
