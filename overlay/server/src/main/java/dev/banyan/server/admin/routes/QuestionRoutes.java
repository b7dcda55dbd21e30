package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.json.AnswersReport;
import dev.banyan.server.admin.json.QuestionLine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Source;

/** Questions to all members over HTTP. Who answers them reads a line for each, and sends the answers one by one. */
final class QuestionRoutes extends AllDirectives {
    /** Questions that wait for a slow reader, or for its answer; the node has no answer to more. */
    private static final int WAITING_MAX = 100;

    /** So soon the node finds out that who answered has gone, and others may. */
    private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final AdminBackend backend;
    private final OpenStreams streams;
    private final Duration keepAlive;
    /** Questions that were read and not answered yet, by their ids. */
    private final Map<String, CompletableFuture<byte[]>> open = new ConcurrentHashMap<>();

    /** Ends the streams of questions normally when the node leaves. */
    private final SharedKillSwitch left = KillSwitches.shared("questions");

    QuestionRoutes(ActorSystem<?> system, AdminSettings settings, AdminBackend backend, OpenStreams streams) {
        this.system = system;
        this.backend = backend;
        this.streams = streams;
        this.keepAlive = HttpSettings.keepAlive(settings);
        backend.left().thenRun(left::shutdown);
    }

    /** Asks; the report is the only line of the answer that is not empty. */
    Route ask(String topic, byte[] body) {
        RequestBody.Question question = RequestBody.question(body);
        return streams.ifRoom(() -> {
            CompletionStage<AnswersReport> report = backend.questions(topic)
                    .query(question.text().getBytes(StandardCharsets.UTF_8), question.atMost(), question.to())
                    .thenApply(AnswersReport::of);
            Source<AnswersReport, NotUsed> line = Source.completionStage(report)
                    .watchTermination(streams::counted)
                    .recover(OpenStreams.failed(AnswersReport::error));
            return complete(Responses.lines(line, keepAlive));
        });
    }

    /** Takes all questions of the topic that the node is asked, for as long as somebody reads them. */
    Route questions(String topic) {
        return streams.ifRoom(() -> {
            Pair<BoundedSourceQueue<QuestionLine>, Source<QuestionLine, NotUsed>> running =
                    Source.<QuestionLine>queue(WAITING_MAX).preMaterialize(system);
            Questions<byte[], byte[]> questions = backend.questions(topic);
            Map<String, CompletableFuture<byte[]>> own = new ConcurrentHashMap<>();
            AutoCloseable answering = questions.answerLater(question -> asked(question, running.first(), own));
            Source<QuestionLine, NotUsed> lines = running.second()
                    .via(left.flow())
                    .watchTermination((unused, end) -> {
                        end.whenComplete((done, failure) -> end(answering, own));
                        return streams.counted(unused, end);
                    });
            return complete(Responses.lines(lines, LOOK_EVERY));
        });
    }

    private CompletionStage<byte[]> asked(
            byte[] question, BoundedSourceQueue<QuestionLine> to, Map<String, CompletableFuture<byte[]>> own) {
        String id = UUID.randomUUID().toString();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        own.put(id, answer);
        open.put(id, answer);
        answer.whenComplete((value, failure) -> {
            own.remove(id);
            open.remove(id);
        });
        boolean isTaken = own.size() <= WAITING_MAX
                && to.offer(QuestionLine.of(id, question)).isEnqueued();
        if (!isTaken) {
            answer.completeExceptionally(
                    new OverlayException("the responder is behind by " + WAITING_MAX + " questions"));
        }
        return answer;
    }

    private static void end(AutoCloseable answering, Map<String, CompletableFuture<byte[]>> own) {
        try {
            answering.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        own.values().forEach(answer -> answer.completeExceptionally(new OverlayException("the responder has stopped")));
    }

    /** Answers one of them. */
    Route answer(byte[] body) {
        RequestBody.Answer answer = RequestBody.answer(body);
        CompletableFuture<byte[]> waiting = open.get(answer.id());
        if (waiting == null) {
            return complete(Responses.error(
                    StatusCodes.NOT_FOUND,
                    "no question " + BadRequestException.quoted(answer.id()) + " waits for an answer"));
        }
        if (answer.text() == null) {
            waiting.completeExceptionally(new OverlayException(answer.error()));
        } else {
            waiting.complete(answer.text().getBytes(StandardCharsets.UTF_8));
        }
        return complete(Responses.json(StatusCodes.OK, Map.of()));
    }
}
