package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Questions of one kind to all members of a group: who has this file, how full is your disk. All methods may be called from any thread.
 *
 * <pre>{@code
 * Questions<String, Long> space = group.questions("space", TopicCodec.text(), TopicCodec.json(Long.class));
 * space.answer(path -> new File(path).getUsableSpace()); // on every member
 * space.ask("/var", Duration.ofSeconds(1)).thenAccept(answers -> System.out.println(answers.byMember()));
 * }</pre>
 *
 * @param <Q> the questions
 * @param <A> the answers
 */
public interface Questions<Q, A> {
    /** Asks all members, this one included; see {@link #ask(Object, Duration, List)}. */
    default CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost) {
        return ask(question, atMost, List.of());
    }

    /**
     * Asks members. Answers are gathered on their way, so that also thousands are no load for this node.
     *
     * @param atMost how long to wait for the last answer; 1 ms to 1 hour
     * @param members names, or labels such as {@code role=web}; empty: all
     * @return completes when all have answered or the time is over, with what has come
     * @throws OverlayException if the question is longer than {@code banyan.state.value-limit}, no member has the label or the name,
     *     or this node has left the group
     */
    CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost, List<String> members);

    /**
     * Asks the members that match a selector; see {@link #ask(Object, Duration, List)}.
     *
     * @throws OverlayException also if no member matches
     */
    default CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost, Selector selector) {
        return ask(question, atMost, selector.restrict(List.of()));
    }

    /** As {@link #ask(Object, Duration, List)}, and also tells a responder that failed from a member that has none. */
    default CompletionStage<QueryResult<A>> query(Q question, Duration atMost, List<String> members) {
        return ask(question, atMost, members).thenApply(answers -> new QueryResult<>(answers, new TreeMap<>()));
    }

    /**
     * Answers such questions from now on.
     *
     * @param how finds the answer. The node calls it for up to 8 questions at a time, on threads where it may block. If it throws, the node
     *     logs that and has no answer; {@link #query} reports the message of an {@link OverlayException}, and the class of any other
     * @return ends that
     * @throws OverlayException if somebody at this node does already
     */
    AutoCloseable answer(Function<Q, A> how);

    /** As {@link #answer}, for answers that take time: {@code how} is called at once, on a thread that it must not block. */
    AutoCloseable answerLater(Function<Q, CompletionStage<A>> how);
}
