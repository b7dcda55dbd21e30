package dev.banyan.overlay.engine.state;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this node's queries to the members of one group, and runs this node's responders for incoming queries. Thread-safe. */
public final class QueryService {
    /** The service's access to its group. */
    public interface Group {
        /**
         * Sends a query.
         *
         * @param members the names of the members that are expected to respond
         * @throws OverlayException if this node has left the group
         */
        void ask(StateMessage.Asked query, Collection<String> members);

        /** Sends this node's response; empty if it has no responder. */
        void sendResponse(long id, Optional<Value> answer);

        /** Reports to the asker that this node's responder has failed. */
        void sendFailure(long id, String reason);

        /** Delivers the responses that proved authentic. {@code waveOver} marks the last ones of a wave (attempt). */
        default void verified(long id, List<StateMessage.Answer> answers, boolean waveOver) {}

        /** Names of all members that are known now. */
        Collection<String> members();

        /**
         * Resolves member names and labels to member names.
         *
         * @return the names; empty, meaning all members, if the argument is empty
         * @throws OverlayException if one of them matches no member
         */
        List<String> resolveNames(List<String> namesAndLabels);

        /** Returns the members with these names or labels that have failed in the last 24 hours. An empty list matches all members. */
        default List<String> unreachable(List<String> namesAndLabels) {
            return List.of();
        }

        /** The threads on which application callbacks may run. */
        Executor callbackExecutor();
    }

    /** The responses to a query, and the names of the addressed members that sent none. */
    record GatheredResponses(Map<String, StateMessage.Answer> byMember, List<String> silent) {}

    /** Computes the responses to the queries of one topic. */
    interface Responder {
        /** The result is empty if there is no response, and may complete on any thread. */
        CompletableFuture<Optional<Value>> answer(Value question);
    }

    /** The prefix of the topics of Banyan's own queries. */
    public static final String RESERVED_PREFIX = Tables.RESERVED_PREFIX;

    /** The topic of the members' reports on deployments, whose signatures have the kind {@code REPORT} instead of {@code RESPONSE}. */
    public static final String DEPLOYMENT_REPORT_TOPIC = RESERVED_PREFIX + "deploy-report";

    private static final Logger LOG = LoggerFactory.getLogger(QueryService.class);
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    /** This long after its timeout, a fallback timer ends a query, in case the group has failed and cannot end it. */
    private static final Duration FALLBACK_DELAY = Duration.ofSeconds(2);

    /** The maximum total length of the recipient names in one message. A longer list is split into several queries. */
    private static final int NAMES_CHARS_MAX = 10_000;
    /** The maximum number of parts of a split query. It is small because each part travels over the whole tree. */
    private static final int PARTS_MAX = 16;

    private static final int PRINTABLE_CHARS_MAX = 300;

    private static final int RESPONDER_THREADS = 8;
    private static final int QUEUED_QUERIES_MAX = 1000;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Runs the blocking responders of applications, for all nodes of this JVM. */
    private static final class ResponderThreads {
        static final ThreadPoolExecutor POOL = LibraryThreads.endThreadsWithLastNode(ThreadPools.queueing(
                RESPONDER_THREADS,
                IDLE_TIMEOUT,
                new LinkedBlockingQueue<>(QUEUED_QUERIES_MAX),
                LibraryThreads.factory("banyan-answers", true)));
    }

    private record OpenQuery(
            Consumer<StateMessage.Answer> listener,
            CompletableFuture<Boolean> completion,
            Optional<ResponseVerifier> verifier) {}

    /** A responder that runs only for queries that one of {@code askers} has signed. */
    private record RestrictedResponder(NodeNames askers, Responder responder) implements Responder {
        @Override
        public CompletableFuture<Optional<Value>> answer(Value question) {
            return responder.answer(question);
        }
    }

    private final Group group;
    private final int contentBytesMax;
    private final Map<String, Responder> responders = new ConcurrentHashMap<>();
    /** Features that start on their first query, by the prefix of their query topics. */
    private final Map<String, Lazy<?>> featuresByTopicPrefix = new ConcurrentHashMap<>();

    private final Map<Long, OpenQuery> openQueries = new ConcurrentHashMap<>();

    private final Set<String> unsignedTopics = ConcurrentHashMap.newKeySet();
    private final QuerySignatures signatures;
    private final PermittedAskers permitted;

    /** @param contentBytesMax the maximum size of the content of a query or response */
    public QueryService(int contentBytesMax, Group group, QuerySignatures signatures) {
        this.contentBytesMax = contentBytesMax;
        this.group = group;
        this.signatures = signatures;
        this.permitted = new PermittedAskers(signatures, System::nanoTime);
    }

    /** Stops requesting signed responses for a reserved topic. Meant for frequent queries whose responses are only informative. */
    public void leaveUnsigned(String topic) {
        unsignedTopics.add(topic);
    }

    /** Returns the API for a topic's queries and responder. Throws {@link OverlayException} if the name is invalid or reserved. */
    public <Q, A> Questions<Q, A> questions(String topic, TopicCodec<Q> questions, TopicCodec<A> answers) {
        if (topic.startsWith(RESERVED_PREFIX)) {
            throw new OverlayException("the query name " + topic + " starts with the reserved prefix " + RESERVED_PREFIX
                    + "; choose another name");
        }
        return reservedQuestions(topic, questions, answers);
    }

    /** As {@link #questions}, but accepts a reserved topic. */
    public <Q, A> Questions<Q, A> reservedQuestions(String topic, TopicCodec<Q> questions, TopicCodec<A> answers) {
        try {
            return new TypedQuestions<>(Entry.requireValidTableName(topic), questions, answers, this);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("invalid query name: " + e.getMessage(), e);
        }
    }

    Executor responderExecutor() {
        return ResponderThreads.POOL;
    }

    /** Wraps the content of a query or response. Throws {@link OverlayException} if the content is too large. */
    Value requireWithinSizeLimit(byte[] bytes, String subject) {
        if (bytes.length > contentBytesMax) {
            throw new OverlayException(
                    Reason.TOO_LARGE,
                    "the " + subject + " has " + bytes.length + " bytes, at most " + contentBytesMax
                            + " are allowed (banyan.state.value-limit)");
        }
        return new Value(bytes);
    }

    CompletableFuture<GatheredResponses> ask(String topic, Value question, Duration timeout, List<String> to) {
        if (timeout.toMillis() < 1 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new OverlayException(
                    "the query timeout must be between 1 ms and 1 h, was " + Durations.format(timeout));
        }
        List<String> names = group.resolveNames(to);
        Collection<String> expected = names.isEmpty() ? group.members() : names;
        // Features that use reserved queries have their own rules for members that are down.
        List<String> failed = topic.startsWith(RESERVED_PREFIX) ? List.of() : group.unreachable(to);
        Map<String, StateMessage.Answer> responses = new ConcurrentHashMap<>();
        CompletableFuture<?>[] parts = splitRecipients(names).stream()
                .map(part -> send(
                        newQuery(topic, question, timeout, part),
                        part.isEmpty() ? expected : part,
                        answer -> responses.put(answer.member(), answer)))
                .toArray(CompletableFuture<?>[]::new);
        // Never on the event loop, because the application's callback may block.
        return CompletableFuture.allOf(parts)
                .thenApplyAsync(_ -> gathered(expected, failed, new TreeMap<>(responses)), group.callbackExecutor());
    }

    private static GatheredResponses gathered(
            Collection<String> expected, List<String> failed, Map<String, StateMessage.Answer> responses) {
        return new GatheredResponses(
                responses,
                Stream.concat(expected.stream(), failed.stream())
                        .distinct()
                        .filter(name -> !responses.containsKey(name))
                        .toList());
    }

    /** Splits recipients into lists that fit into a message. An empty list, which means all members, stays one list. */
    static List<List<String>> splitRecipients(List<String> names) {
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
            String topic, Duration timeout, Optional<String> to, Consumer<StateMessage.Answer> listener) {
        return poll(topic, _ -> new byte[0], timeout, to, listener);
    }

    /** As {@link #poll(String, Duration, Optional, Consumer)}, with content. The function {@code content} receives the size limit in bytes. */
    public CompletionStage<?> poll(
            String topic,
            IntFunction<byte[]> content,
            Duration timeout,
            Optional<String> to,
            Consumer<StateMessage.Answer> listener) {
        List<String> names = to.stream().toList();
        return send(
                newQuery(topic, new Value(content.apply(contentBytesMax)), timeout, names),
                names.isEmpty() ? group.members() : names,
                listener);
    }

    /**
     * Registers a responder for the queries that {@link #poll} sends. {@code banyan.state.value-limit} does not apply.
     *
     * @param response is called on the event loop and must not block; its result must fit into a message on a tree link
     */
    public void respond(String topic, Supplier<CompletableFuture<byte[]>> response) {
        respondTo(topic, _ -> response.get());
    }

    /** As {@link #respond}, for a query with content. */
    public void respondTo(String topic, Function<byte[], CompletableFuture<byte[]>> response) {
        register(topic, question -> response.apply(question.bytes()).thenApply(bytes -> Optional.of(new Value(bytes))));
    }

    /** Arranges to start a feature, which registers its responders, once a reserved query's topic has this prefix. */
    public void startOnQuery(String prefix, Lazy<?> feature) {
        featuresByTopicPrefix.put(prefix, feature);
    }

    /** Starts the features whose prefix matches the topic, and then returns the topic's responder, if any. */
    @Nullable
    Responder responder(String topic) {
        // Call start() even if a responder is registered, because another thread may still be starting the feature.
        for (Map.Entry<String, Lazy<?>> feature : featuresByTopicPrefix.entrySet()) {
            if (topic.startsWith(feature.getKey())) {
                feature.getValue().start();
            }
        }
        return responders.get(topic);
    }

    private StateMessage.Asked newQuery(String topic, Value content, Duration timeout, List<String> to) {
        return signatures.node().canSign() && !unsignedTopics.contains(topic)
                ? StateMessage.Asked.signed(QuerySignatures.nonce(), topic, content, timeout.toMillis(), to)
                : new StateMessage.Asked(
                        ThreadLocalRandom.current().nextLong(), topic, content, timeout.toMillis(), to);
    }

    private CompletableFuture<?> send(
            StateMessage.Asked query, Collection<String> expected, Consumer<StateMessage.Answer> listener) {
        if (!query.wantsSignatures()) {
            return sendAndCollect(query, expected, listener, Optional.empty());
        }
        ResponseVerifier verifier = new ResponseVerifier(signatures, query);
        if (query.topic().startsWith(RESERVED_PREFIX)) {
            // Responders of reserved topics accept every asker, so they send no challenges.
            return sendAndCollect(query, expected, listener, Optional.of(verifier));
        }
        ChallengeReplies replies = new ChallengeReplies(
                signatures, query, group.callbackExecutor(), proof -> send(proof, proof.to(), listener));
        Consumer<StateMessage.Answer> unlessChallenged = answer -> verifier.challengeOf(answer.member())
                .ifPresentOrElse(challenge -> replies.add(answer.member(), challenge), () -> listener.accept(answer));
        return sendAndCollect(query, expected, unlessChallenged, Optional.of(verifier))
                .thenCompose(_ -> replies.finish());
    }

    private CompletableFuture<Boolean> sendAndCollect(
            StateMessage.Asked query,
            Collection<String> expected,
            Consumer<StateMessage.Answer> listener,
            Optional<ResponseVerifier> verifier) {
        OpenQuery openQuery = new OpenQuery(listener, new CompletableFuture<>(), verifier);
        openQueries.put(query.id(), openQuery);
        try {
            group.ask(query, expected);
        } catch (OverlayException e) {
            openQueries.remove(query.id());
            throw e;
        }
        return openQuery
                .completion()
                .completeOnTimeout(true, query.atMostMillis() + FALLBACK_DELAY.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> {
                    openQueries.remove(query.id());
                    verifier.ifPresent(ResponseVerifier::close);
                });
    }

    void register(String topic, Responder responder) {
        if (responders.putIfAbsent(topic, responder) != null) {
            throw new OverlayException("this node already has a responder for query " + topic + "; close it first");
        }
    }

    /**
     * Returns a responder that runs only for queries that one of {@code askers} has signed.
     *
     * @throws OverlayException if the list is empty or invalid, or this node has no certificate
     */
    Responder restricted(List<String> askers, Responder responder) {
        if (askers.isEmpty()) {
            throw new OverlayException("the list of permitted askers is empty; name at least one node");
        }
        NodeNames names;
        try {
            names = new NodeNames(askers);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("invalid permitted asker: " + e.getMessage(), e);
        }
        if (names.matchesEveryNode()) {
            return responder;
        }
        if (!signatures.node().canSign()) {
            throw new OverlayException(
                    "a list of permitted askers needs certificates, and this node has none; run 'banyan init' or 'banyan join', or set banyan.security.certificate");
        }
        return new RestrictedResponder(names, responder);
    }

    /** Restricts a responder to the queries of this node and the deployers, unless no deployers are configured or the topic is reserved. */
    Responder restrictedByDefault(String topic, Responder responder) {
        Optional<NodeNames> deployers = signatures.node().deployers();
        if (deployers.isEmpty() || topic.startsWith(RESERVED_PREFIX)) {
            return responder;
        }
        List<String> askers = new ArrayList<>(deployers.get().patterns());
        askers.add(signatures.self());
        return restricted(askers, responder);
    }

    void unregister(String topic, Responder responder) {
        responders.remove(topic, responder);
    }

    // ---- input from the group, on its event loop

    /** Runs a query's responder. A restricted one runs only after the asker has proved its identity in a challenge. */
    public void queryReceived(StateMessage.Asked query) {
        try {
            if (query.topic().equals(AskerProof.TOPIC) && signatures.node().canSign()) {
                PermittedAskers.HeldQuery held = permitted.verifyAndRelease(query);
                Responder responder = responders.get(held.query().topic());
                // The responder may have been replaced by one with other permitted askers.
                boolean hasSameAskers = responder instanceof RestrictedResponder restricted
                        && restricted.askers().equals(held.askers());
                runResponder(query, held.query(), () -> hasSameAskers ? responder : null);
            } else {
                Responder responder = responders.get(query.topic());
                if (responder instanceof RestrictedResponder restricted) {
                    reply(query, permitted.challenge(query, restricted.askers()));
                } else {
                    runResponder(
                            query,
                            query,
                            () -> query.topic().startsWith(RESERVED_PREFIX) ? responder(query.topic()) : responder);
                }
            }
        } catch (PermittedAskers.RefusedException e) {
            reply(query, Outcome.failure(printable(String.valueOf(e.getMessage()))));
        }
    }

    /** Runs the responder, and replies to {@code carrier}: the query itself, or a later one with the asker's proof. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    private void runResponder(
            StateMessage.Asked carrier, StateMessage.Asked query, Supplier<@Nullable Responder> lookUp) {
        CompletableFuture<Optional<Value>> answer;
        try {
            Responder responder = lookUp.get();
            answer = responder == null
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : responder.answer(query.question());
        } catch (RejectedExecutionException e) {
            answer = CompletableFuture.failedFuture(
                    new OverlayException("more than " + QUEUED_QUERIES_MAX + " queries are waiting for a response"));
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
            group.sendResponse(id, Optional.of(signatures.encodeEnvelope(query, outcome, openQueries.containsKey(id))));
        } else {
            outcome.failure()
                    .ifPresentOrElse(
                            reason -> group.sendFailure(id, reason), () -> group.sendResponse(id, outcome.value()));
        }
    }

    /** Verifies the signatures of responses off the event loop, and passes the authentic responses to {@link Group#verified}. */
    public void verifyResponses(long id, List<StateMessage.Answer> answers, boolean waveOver) {
        Optional.ofNullable(openQueries.get(id))
                .flatMap(OpenQuery::verifier)
                .ifPresent(verifier -> verifier.submit(
                        answers, group.callbackExecutor(), authentic -> group.verified(id, authentic, waveOver)));
    }

    /** Converts text to one short line that is safe for messages and terminals. */
    static String printable(String reason) {
        return reason.codePoints()
                .limit(PRINTABLE_CHARS_MAX)
                .map(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE ? ' ' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Passes responses to the listener of one of this node's queries. If {@code last} is true, the query ends. */
    public void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last) {
        OpenQuery openQuery = openQueries.get(id);
        if (openQuery == null) {
            return;
        }
        answers.forEach(openQuery.listener());
        if (last) {
            openQuery.completion().complete(true);
        }
    }
}
