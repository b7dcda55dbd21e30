package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this node asks a group and is asked by it. Any thread. */
public final class QueryService {
    /** Takes what this node says to the group. */
    public interface Group {
        /**
         * Asks all members.
         *
         * @param members names of those that are to answer
         * @throws OverlayException if this node has left the group
         */
        void ask(StateMessage.Asked question, Collection<String> members);

        /** Answers what this node was asked. */
        void answered(long id, Optional<Value> answer);

        /** This node's responder has failed, for a reason that the member that asked may see. */
        void failed(long id, String reason);

        /** Returns the responses that were passed to {@link #unverified} and are authentic. */
        default void verified(long id, List<StateMessage.Answer> answers, boolean waveOver) {}

        /** Names of all members that are known now. */
        Collection<String> members();

        /**
         * The names, with those of all that have a label in its place.
         *
         * @throws OverlayException if one of them stands for no member
         */
        List<String> named(List<String> namesAndLabels);

        /** The members that have failed in the last 24 hours, and that these would select; all of them for an empty list. */
        default List<String> unreachable(List<String> namesAndLabels) {
            return List.of();
        }

        /** Completes what applications wait for. */
        Executor callbacks();
    }

    /**
     * All answers as they came.
     *
     * @param byMember the response of each member that sent one
     * @param silent those that were asked and said nothing
     */
    record Gathered(Map<String, StateMessage.Answer> byMember, List<String> silent) {}

    /** Somebody at this node who answers questions of one topic. */
    interface Answerer {
        /**
         * Computes the response to a query.
         *
         * @return empty if it has no answer; on any thread
         */
        CompletableFuture<Optional<Value>> answer(Value question);
    }

    /** Names of questions that nodes ask each other begin so. */
    public static final String RESERVED = Tables.RESERVED;

    /** The topic of the members' reports on deployments, which are signed and counted as a kind of their own. */
    public static final String DEPLOYMENT_REPORT = RESERVED + "deploy-report";

    private static final Logger LOG = LoggerFactory.getLogger(QueryService.class);
    private static final Duration LONGEST = Duration.ofHours(1);
    /** The group ends a question itself, unless a fault has ended the group. */
    private static final Duration SPARE = Duration.ofSeconds(2);

    /** Of the recipients of one query message. A longer list is split into several queries. */
    private static final int NAMES_CHARS_MAX = 10_000;
    /** Each part of a split query travels over the whole tree. */
    private static final int PARTS_MAX = 16;

    private static final int FAILURE_CHARS_MAX = 300;

    private static final int THREADS = 8;
    private static final int WAITING_MAX = 1000;
    private static final int IDLE_SECONDS = 10;

    /** Runs what applications answer; all nodes of this JVM share it. */
    private static final class Threads {
        static final ThreadPoolExecutor POOL = pool();

        private static ThreadPoolExecutor pool() {
            ThreadPoolExecutor pool = new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(WAITING_MAX),
                    LibraryThreads.factory("banyan-answers", true));
            pool.allowCoreThreadTimeOut(true);
            return LibraryThreads.drainedWithLastNode(pool);
        }
    }

    private record Waiting(
            Consumer<StateMessage.Answer> listener,
            CompletableFuture<Boolean> over,
            Optional<ResponseVerifier> verifier) {}

    /** A responder that runs only for these nodes. */
    private record Restricted(NodeNames askers, Answerer answerer) implements Answerer {
        @Override
        public CompletableFuture<Optional<Value>> answer(Value question) {
            return answerer.answer(question);
        }
    }

    private final Group group;
    private final int questionBytesMax;
    private final Map<String, Answerer> answerers = new ConcurrentHashMap<>();
    /** By the prefix of their queries. */
    private final Map<String, Lazy<?>> features = new ConcurrentHashMap<>();

    private final Map<Long, Waiting> open = new ConcurrentHashMap<>();

    private final Set<String> unsigned = ConcurrentHashMap.newKeySet();
    private final QuerySignatures signatures;
    private final PermittedAskers permitted;

    /** The queries of a node without certificates. */
    public QueryService(int questionBytesMax, Group group) {
        this(questionBytesMax, group, QuerySignatures.none());
    }

    /** @param questionBytesMax longest question and answer */
    public QueryService(int questionBytesMax, Group group, QuerySignatures signatures) {
        this.questionBytesMax = questionBytesMax;
        this.group = group;
        this.signatures = signatures;
        this.permitted = new PermittedAskers(signatures, System::nanoTime);
    }

    /** Requests no signatures for a frequent reserved query whose responses decide nothing. */
    public void leaveUnsigned(String topic) {
        unsigned.add(topic);
    }

    /**
     * Questions of one kind.
     *
     * @throws OverlayException if they cannot have this name
     */
    public <Q, A> Questions<Q, A> questions(String topic, TopicCodec<Q> questions, TopicCodec<A> answers) {
        if (topic.startsWith(RESERVED)) {
            throw new OverlayException("the query name " + topic + " starts with the reserved prefix " + RESERVED
                    + "; choose another name");
        }
        return reserved(topic, questions, answers);
    }

    /** Questions of any name. */
    public <Q, A> Questions<Q, A> reserved(String topic, TopicCodec<Q> questions, TopicCodec<A> answers) {
        try {
            return new TypedQuestions<>(Entry.requireTable(topic), questions, answers, this);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("invalid query name: " + e.getMessage(), e);
        }
    }

    Executor threads() {
        return Threads.POOL;
    }

    /** What is too long to be sent, with the name of the setting. */
    Value checked(byte[] bytes, UnaryOperator<String> what) {
        if (bytes.length > questionBytesMax) {
            throw new OverlayException(what.apply(
                    bytes.length + " bytes, at most " + questionBytesMax + " are allowed (banyan.state.value-limit)"));
        }
        return new Value(bytes);
    }

    CompletableFuture<Gathered> ask(String topic, Value question, Duration atMost, List<String> to) {
        if (atMost.toMillis() < 1 || atMost.compareTo(LONGEST) > 0) {
            throw new OverlayException("the query timeout must be between 1 ms and 1 h, was " + Durations.text(atMost));
        }
        List<String> names = group.named(to);
        Collection<String> expected = names.isEmpty() ? group.members() : names;
        // Features that use reserved queries have their own rules for members that are down.
        List<String> failed = topic.startsWith(RESERVED) ? List.of() : group.unreachable(to);
        Map<String, StateMessage.Answer> came = new ConcurrentHashMap<>();
        CompletableFuture<?>[] parts = split(names).stream()
                .map(part -> send(
                        newQuery(topic, question, atMost, part),
                        part.isEmpty() ? expected : part,
                        answer -> came.put(answer.member(), answer)))
                .toArray(CompletableFuture<?>[]::new);
        // Never on the event loop, because the application's callback may block.
        return CompletableFuture.allOf(parts)
                .thenApplyAsync(over -> gathered(expected, failed, new TreeMap<>(came)), group.callbacks());
    }

    private static Gathered gathered(
            Collection<String> expected, List<String> failed, Map<String, StateMessage.Answer> came) {
        return new Gathered(
                came,
                Stream.concat(expected.stream(), failed.stream())
                        .distinct()
                        .filter(name -> !came.containsKey(name))
                        .toList());
    }

    /** Splits recipients into lists that fit into a message. An empty list, which means all members, stays one list. */
    static List<List<String>> split(List<String> names) {
        List<List<String>> parts = new ArrayList<>();
        int start = 0;
        int chars = 0;
        for (int i = 0; i < names.size(); i++) {
            if (chars + names.get(i).length() > NAMES_CHARS_MAX) {
                parts.add(names.subList(start, i));
                start = i;
                chars = 0;
            }
            chars += names.get(i).length();
        }
        parts.add(names.subList(start, names.size()));
        if (parts.size() > PARTS_MAX) {
            throw new OverlayException(
                    "the list of " + names.size() + " members is too long for a query; query all members instead");
        }
        return parts;
    }

    /**
     * Sends a reserved query without content, and reports each response as it arrives.
     *
     * @param to the one member that is to respond; empty for all
     * @param listener is called once for each member that responds, on the event loop
     * @return completes when no more responses will be reported; possibly on the event loop
     * @throws OverlayException if this node has left the group
     */
    public CompletionStage<?> poll(
            String topic, Duration atMost, Optional<String> to, Consumer<StateMessage.Answer> listener) {
        return poll(topic, bytesMax -> new byte[0], atMost, to, listener);
    }

    /** As {@link #poll(String, Duration, Optional, Consumer)}, with content of at most the given number of bytes. */
    public CompletionStage<?> poll(
            String topic,
            IntFunction<byte[]> content,
            Duration atMost,
            Optional<String> to,
            Consumer<StateMessage.Answer> listener) {
        List<String> names = to.stream().toList();
        return send(
                newQuery(topic, new Value(content.apply(questionBytesMax)), atMost, names),
                names.isEmpty() ? group.members() : names,
                listener);
    }

    /**
     * Responds to {@link #poll} from now on. {@code banyan.state.value-limit} does not apply.
     *
     * @param response is called on the event loop and must not block; its result must fit into a message on a tree link
     */
    public void respond(String topic, Supplier<CompletableFuture<byte[]>> response) {
        respondTo(topic, content -> response.get());
    }

    /** As {@link #respond}, for a query with content. */
    public void respondTo(String topic, Function<byte[], CompletableFuture<byte[]>> response) {
        answer(topic, question -> response.apply(question.bytes()).thenApply(bytes -> Optional.of(new Value(bytes))));
    }

    /** Starts a feature, which registers its responders, when a query with this prefix arrives. */
    public void startOnQuery(String prefix, Lazy<?> feature) {
        features.put(prefix, feature);
    }

    @Nullable
    Answerer responder(String topic) {
        // Also if there is a responder, because another thread may still be starting its feature.
        for (Map.Entry<String, Lazy<?>> feature : features.entrySet()) {
            if (topic.startsWith(feature.getKey())) {
                feature.getValue().start();
            }
        }
        return answerers.get(topic);
    }

    private StateMessage.Asked newQuery(String topic, Value content, Duration atMost, List<String> to) {
        return signatures.node().canSign() && !unsigned.contains(topic)
                ? StateMessage.Asked.signed(QuerySignatures.nonce(), topic, content, atMost.toMillis(), to)
                : new StateMessage.Asked(ThreadLocalRandom.current().nextLong(), topic, content, atMost.toMillis(), to);
    }

    private CompletableFuture<?> send(
            StateMessage.Asked question, Collection<String> expected, Consumer<StateMessage.Answer> listener) {
        if (!question.wantsSignatures()) {
            return await(question, expected, listener, Optional.empty());
        }
        ResponseVerifier verifier = new ResponseVerifier(signatures, question);
        if (question.topic().startsWith(RESERVED)) {
            // No reserved query has a list of askers.
            return await(question, expected, listener, Optional.of(verifier));
        }
        ChallengeReplies replies = new ChallengeReplies(
                signatures, question, group.callbacks(), proof -> send(proof, proof.to(), listener));
        Consumer<StateMessage.Answer> unlessChallenged = answer -> verifier.challengeOf(answer.member())
                .ifPresentOrElse(challenge -> replies.add(answer.member(), challenge), () -> listener.accept(answer));
        return await(question, expected, unlessChallenged, Optional.of(verifier))
                .thenCompose(over -> replies.finish());
    }

    private CompletableFuture<Boolean> await(
            StateMessage.Asked question,
            Collection<String> expected,
            Consumer<StateMessage.Answer> listener,
            Optional<ResponseVerifier> verifier) {
        Waiting waiting = new Waiting(listener, new CompletableFuture<>(), verifier);
        open.put(question.id(), waiting);
        try {
            group.ask(question, expected);
        } catch (OverlayException e) {
            open.remove(question.id());
            throw e;
        }
        return waiting.over()
                .completeOnTimeout(true, question.atMostMillis() + SPARE.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((over, failure) -> {
                    open.remove(question.id());
                    verifier.ifPresent(ResponseVerifier::close);
                });
    }

    void answer(String topic, Answerer answerer) {
        if (answerers.putIfAbsent(topic, answerer) != null) {
            throw new OverlayException("this node already has a responder for query " + topic + "; close it first");
        }
    }

    /**
     * Returns a responder that runs only for queries that one of these nodes has signed.
     *
     * @throws OverlayException if the list is empty or invalid, or this node has no certificate
     */
    Answerer restricted(List<String> askers, Answerer answerer) {
        if (askers.isEmpty()) {
            throw new OverlayException("the list of permitted askers is empty; name at least one node");
        }
        NodeNames names;
        try {
            names = new NodeNames(askers);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("invalid permitted asker: " + e.getMessage(), e);
        }
        if (names.containsAll()) {
            return answerer;
        }
        if (!signatures.node().canSign()) {
            throw new OverlayException(
                    "a list of permitted askers needs certificates, and this node has none; run 'banyan init' or 'banyan join', or set banyan.security.certificate");
        }
        return new Restricted(names, answerer);
    }

    /** Returns a responder that runs only for this node and its deployers, if it has any. Reserved queries are open to all members. */
    Answerer restrictedByDefault(String topic, Answerer answerer) {
        Optional<NodeNames> deployers = signatures.node().deployers();
        if (deployers.isEmpty() || topic.startsWith(RESERVED)) {
            return answerer;
        }
        List<String> askers = new ArrayList<>(deployers.get().patterns());
        askers.add(signatures.self());
        return restricted(askers, answerer);
    }

    void end(String topic, Answerer answerer) {
        answerers.remove(topic, answerer);
    }

    // ---- what the group tells; on its event loop

    /** This node is asked. */
    public void asked(StateMessage.Asked query) {
        try {
            if (query.topic().equals(AskerProof.TOPIC) && signatures.node().canSign()) {
                PermittedAskers.Held held = permitted.admit(query);
                Answerer answerer = answerers.get(held.query().topic());
                // The responder may have been replaced by one with another list.
                boolean isSame = answerer instanceof Restricted restricted
                        && restricted.askers().equals(held.askers());
                run(query, held.query(), () -> isSame ? answerer : null);
            } else {
                Answerer answerer = answerers.get(query.topic());
                if (answerer instanceof Restricted restricted) {
                    reply(query, permitted.challenge(query, restricted.askers()));
                } else {
                    run(query, query, () -> query.topic().startsWith(RESERVED) ? responder(query.topic()) : answerer);
                }
            }
        } catch (PermittedAskers.RefusedException e) {
            reply(query, Outcome.failure(printable(String.valueOf(e.getMessage()))));
        }
    }

    /** Runs the responder of a query, and sends the outcome as the response to {@code carrier}. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private void run(StateMessage.Asked carrier, StateMessage.Asked query, Supplier<@Nullable Answerer> responder) {
        CompletableFuture<Optional<Value>> answer;
        try {
            Answerer answerer = responder.get();
            answer = answerer == null
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : answerer.answer(query.question());
        } catch (RejectedExecutionException e) {
            answer = CompletableFuture.failedFuture(
                    new OverlayException("more than " + WAITING_MAX + " queries are waiting for a response"));
        } catch (RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        answer.whenComplete((value, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause == null) {
                reply(carrier, Outcome.of(value));
            } else if (cause instanceof OverlayException) {
                LOG.warn("the responder for query {} failed: {}", query.topic(), cause.getMessage());
                reply(carrier, Outcome.failure(printable(String.valueOf(cause.getMessage()))));
            } else {
                LOG.warn("the responder for query {} failed", query.topic(), cause);
                // The message of an application's exception may contain secrets.
                reply(
                        carrier,
                        Outcome.failure(
                                "the responder threw " + cause.getClass().getName() + "; see that node's log"));
            }
        });
    }

    private void reply(StateMessage.Asked query, Outcome outcome) {
        long id = query.id();
        if (query.wantsSignatures() && signatures.node().canSign()) {
            group.answered(id, Optional.of(signatures.seal(query, outcome, open.containsKey(id))));
        } else {
            outcome.failure()
                    .ifPresentOrElse(reason -> group.failed(id, reason), () -> group.answered(id, outcome.value()));
        }
    }

    /** See {@link dev.banyan.overlay.engine.state.core.StateActions#verifyAnswers}. */
    public void unverified(long id, List<StateMessage.Answer> answers, boolean waveOver) {
        Optional.ofNullable(open.get(id))
                .flatMap(Waiting::verifier)
                .ifPresent(verifier -> verifier.submit(
                        answers, group.callbacks(), authentic -> group.verified(id, authentic, waveOver)));
    }

    /** One short line, safe for messages and terminals. */
    static String printable(String reason) {
        return reason.codePoints()
                .limit(FAILURE_CHARS_MAX)
                .map(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE ? ' ' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Members have answered; see {@link dev.banyan.overlay.engine.state.core.StateActions#questionAnswered}. */
    public void answers(long id, List<StateMessage.Answer> answers, boolean last) {
        Waiting waiting = open.get(id);
        if (waiting == null) {
            return;
        }
        answers.forEach(waiting.listener());
        if (last) {
            waiting.over().complete(true);
        }
    }
}
