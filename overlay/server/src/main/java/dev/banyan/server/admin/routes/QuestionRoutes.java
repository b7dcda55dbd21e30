package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.notFound;
import static dev.banyan.server.admin.routes.Responses.ok;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.json.QuestionLine;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.QueryBodies.AnswerRequest;
import dev.banyan.server.admin.request.QueryBodies.QueryRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Source;

/** Handles queries (questions) to the members. A client that answers them, the responder, reads one line per query and posts each answer. */
final class QuestionRoutes extends AllDirectives {
    /** The parameter that lists the members whose queries the responder accepts, separated by commas. */
    static final String FROM = "from";

    /** The limit on pending queries per responder. A further query fails, unless it can replace an overdue query. */
    private static final int PENDING_MAX = 100;

    /** Short, so that the node soon notices a disconnected responder and another one can register. */
    private static final Duration RESPONDER_KEEP_ALIVE = Duration.ofSeconds(1);

    private record Pending(CompletableFuture<byte[]> answer, long askedNanos) {}

    private final ActorSystem<?> system;
    private final AdminBackend backend;
    private final OpenStreams streams;
    private final Duration keepAlive;
    private final Duration overdueAfter;

    private final Map<String, CompletableFuture<byte[]>> pendingById = new ConcurrentHashMap<>();

    /** Ends the responders' streams of queries without an error when the node leaves. */
    private final SharedKillSwitch onLeaveKillSwitch = KillSwitches.shared("questions");

    QuestionRoutes(ActorSystem<?> system, AdminSettings settings, AdminBackend backend, OpenStreams streams) {
        this.system = system;
        this.backend = backend;
        this.streams = streams;
        this.keepAlive = HttpSettings.keepAlive(settings);
        this.overdueAfter = settings.requestTimeout();
        backend.whenLeft().thenRun(onLeaveKillSwitch::shutdown);
    }

    /** Sends a query. The result is the only non-empty line of the response. */
    Route ask(LocalRequest request) {
        QueryRequest body = request.body(QueryRequest.class);
        List<String> recipients = body.to();
        return streams.ifBelowLimit(() -> {
            CompletionStage<AnswersReport> report = backend.questions(request.variable("topic"))
                    .query(body.question().getBytes(StandardCharsets.UTF_8), body.timeout(), recipients)
                    .thenApply(AnswersReport::of);
            Source<AnswersReport, NotUsed> line = Source.completionStage(report)
                    .watchTermination(streams::counted)
                    .recover(OpenStreams.failureAsLastElement(AnswersReport::error));
            return complete(Responses.lines(line, keepAlive));
        });
    }

    /** Registers the client as the responder for the topic until it disconnects. */
    Route registerResponder(String topic, QueryParameters parameters) {
        Optional<List<String>> from = parameters.list(FROM);
        return streams.ifBelowLimit(() -> {
            var materialized = Source.<QuestionLine>queue(PENDING_MAX)
                    .watchTermination(Keep.both())
                    .preMaterialize(system);
            BoundedSourceQueue<QuestionLine> queue = materialized.first().first();
            Map<String, Pending> responderQueries = new ConcurrentHashMap<>();
            Function<byte[], CompletionStage<byte[]>> responder =
                    question -> enqueue(question, queue, responderQueries);
            AutoCloseable registration = from.isPresent()
                    ? backend.questions(topic).answerLater(from.get(), responder)
                    : backend.questions(topic).answerLater(responder);
            // This callback runs even if the response is never sent. The stream then ends when its subscription times
            // out or the ActorSystem stops.
            ListenerThreads.detach(materialized.first().second())
                    .whenComplete((_, _) -> stopResponder(registration, responderQueries));
            Source<QuestionLine, NotUsed> lines =
                    materialized.second().via(onLeaveKillSwitch.flow()).watchTermination(streams::counted);
            return complete(Responses.lines(lines, RESPONDER_KEEP_ALIVE));
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the caller observes the future itself; the callback only cleans up
    private CompletionStage<byte[]> enqueue(
            byte[] question, BoundedSourceQueue<QuestionLine> responderQueue, Map<String, Pending> responderQueries) {
        String id = UUID.randomUUID().toString();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        long nowNanos = System.nanoTime();
        if (responderQueries.size() >= PENDING_MAX) {
            // Evict the oldest query if it is overdue. An unanswered query would otherwise stay until its responder
            // disconnects.
            responderQueries.values().stream()
                    .max(Comparator.comparingLong(pending -> nowNanos - pending.askedNanos()))
                    .filter(oldest -> nowNanos - oldest.askedNanos() >= overdueAfter.toNanos())
                    .ifPresent(oldest -> failAtLimit(oldest.answer()));
        }
        responderQueries.put(id, new Pending(answer, nowNanos));
        pendingById.put(id, answer);
        answer.whenComplete((_, _) -> {
            responderQueries.remove(id);
            pendingById.remove(id);
        });
        boolean isAccepted = responderQueries.size() <= PENDING_MAX
                && responderQueue.offer(QuestionLine.of(id, question)).isEnqueued();
        if (!isAccepted) {
            failAtLimit(answer);
        }
        return answer;
    }

    private static void failAtLimit(CompletableFuture<byte[]> answer) {
        answer.completeExceptionally(new OverlayException("the responder has " + PENDING_MAX + " unanswered queries"));
    }

    private static void stopResponder(AutoCloseable registration, Map<String, Pending> responderQueries) {
        try {
            registration.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        responderQueries
                .values()
                .forEach(pending ->
                        pending.answer().completeExceptionally(new OverlayException("the responder has stopped")));
    }

    /** Completes a pending query. */
    Route answer(LocalRequest request) {
        AnswerRequest body = request.body(AnswerRequest.class);
        CompletableFuture<byte[]> pendingAnswer = pendingById.get(body.id());
        if (pendingAnswer == null) {
            return notFound("no pending query has the ID " + BadRequestException.quoted(body.id()));
        }
        if (body.answer().isEmpty()) {
            pendingAnswer.completeExceptionally(
                    new OverlayException(body.error().orElse("the responder sent no response")));
        } else {
            pendingAnswer.complete(body.answer().get().getBytes(StandardCharsets.UTF_8));
        }
        return ok(Map.of());
    }
}
