package dev.banyan.overlay;

import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends queries (questions) of one kind to the members of a group, and responds to them. Thread-safe.
 *
 * <pre>{@code
 * Questions<String, Long> space = group.questions("space", TopicCodec.text(), TopicCodec.json(Long.class));
 * space.answer(path -> new File(path).getUsableSpace()); // on every member
 * space.ask("/var", Duration.ofSeconds(1)).thenAccept(answers -> System.out.println(answers.byMember()));
 * }</pre>
 *
 * @param <Q> the type of the queries
 * @param <A> the type of the responses
 */
public interface Questions<Q, A> {
    /** Queries all members, including this node; see {@link #ask(Object, Duration, List)}. */
    default CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost) {
        return ask(question, atMost, List.of());
    }

    /**
     * Queries the selected members. Responses are aggregated along the tree, so this node receives them only from its
     * neighbours, even in a large group.
     *
     * @param atMost the timeout; 1 ms to 1 hour
     * @param members member names, or labels such as {@code role=web}; empty for all members
     * @return a stage that completes when all members have responded, or at the timeout with the responses received so
     *     far
     * @throws OverlayException if the encoded query is longer than {@code banyan.state.value-limit}, the timeout is out
     *     of range, a name or label matches no member, or this node has left the group
     */
    CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost, List<String> members);

    /**
     * Queries the members that match a selector; otherwise like {@link #ask(Object, Duration, List)}.
     *
     * @throws OverlayException also if no member matches
     */
    default CompletionStage<GatheredAnswers<A>> ask(Q question, Duration atMost, Selector selector) {
        return ask(question, atMost, selector.restrict(List.of()));
    }

    /** Like {@link #ask(Object, Duration, List)}, but also distinguishes failed responders from members that have no responder. */
    default CompletionStage<QueryResult<A>> query(Q question, Duration atMost, List<String> members) {
        return ask(question, atMost, members).thenApply(answers -> new QueryResult<>(answers, new TreeMap<>()));
    }

    /**
     * Registers this node's responder for queries of this kind. If this node has joined with a token, or has both
     * certificates and the setting {@code banyan.deploy.from}, only this node and the nodes that may deploy to it can
     * query the responder. Use {@link #answer(List, Function)} to permit other nodes.
     *
     * @param how computes a response. It is called for up to 8 queries concurrently, on threads where it may block. If
     *     it throws, the node logs the exception and sends a failure instead of a response; {@link #query} reports the
     *     message of an {@link OverlayException}, and the class of any other exception
     * @return a handle that unregisters the responder when it is closed
     * @throws OverlayException if this node already has a responder for this kind of query
     */
    AutoCloseable answer(Function<Q, A> how);

    /** Like {@link #answer(Function)}, but for asynchronous responders. {@code how} is called immediately and must not block. */
    AutoCloseable answerLater(Function<Q, CompletionStage<A>> how);

    /**
     * Like {@link #answer(Function)}, but runs the responder only for queries that a listed node has signed for this member, and at
     * most once for each query. If the asking node is not listed, its {@link #query} reports a failure.
     *
     * @param from node names, in which {@code *} stands for any characters; this node may ask only if it is listed too.
     *     {@code "*"} alone permits all members, and needs neither signatures nor certificates
     * @throws OverlayException also if the list is empty or invalid, or names nodes although this node has no certificate
     */
    AutoCloseable answer(List<String> from, Function<Q, A> how);

    /** Like {@link #answer(List, Function)}, but for asynchronous responders. */
    AutoCloseable answerLater(List<String> from, Function<Q, CompletionStage<A>> how);
}
