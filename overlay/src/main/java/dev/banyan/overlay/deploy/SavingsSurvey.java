package dev.banyan.overlay.deploy;

import java.util.Set;
import java.util.List;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.Questions;
import java.util.regex.Pattern;
import java.util.Map;
import dev.banyan.overlay.TopicCodec;
import java.util.concurrent.CompletionStage;
import dev.banyan.overlay.bulk.transfer.SavedBytes;
import dev.banyan.overlay.transfers.SavingsSum;
import java.util.concurrent.CompletableFuture;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.release.receive.ReceivedDirectories;
import java.util.stream.Stream;
import dev.banyan.overlay.DeploymentStatus;
import java.util.regex.Matcher;
/** Asks members what they saved when they received a version, and responds for this one. Thread-safe; no method blocks. */
final class SavingsSurvey {
    /** A response: the components of {@link SavedBytes}. It is empty if the member remembers no transfer. */
    private static final Pattern RESPONSE = Pattern.compile("(\\d{1,15}) (\\d{1,15}) (\\d{1,15}) (.*)");

    /** More names would not fit into a query, which then goes to all members. */
    private static final int NAMES_MAX = 100;

    private final DeployHost host;
    private final Questions<String, String> questions;

    SavingsSurvey(DeployHost host, QueryService queries) {
        this.host = host;
        this.questions = queries.reserved(QueryService.RESERVED + "deploy-savings", TopicCodec.text(), TopicCodec.text());
        questions.answerLater(name ->
                CompletableFuture.completedStage(host.saved(name).map(SavingsSurvey::encode).orElse("")));
    }

    /** See {@link dev.banyan.overlay.Deployments#savings}. */
    CompletionStage<Savings> ask(DeploymentStatus status) {
        Set<String> present = host.members();
        List<String> targets = status.members().stream()
                .filter(member -> member.state() == DeploymentStatus.MemberState.CURRENT)
                .map(DeploymentStatus.Member::name)
                .filter(present::contains)
                .toList();
        if (targets.isEmpty() || status.generation().version().isEmpty()) {
            return CompletableFuture.completedStage(Savings.NONE);
        }
        String transfer = ReceivedDirectories.supplyName(status.plainName(), status.generation().version());
        return CompletableFuture.completedStage(targets.size() > NAMES_MAX ? List.<String>of() : targets)
                .thenCompose(asked -> questions.ask(transfer, MemberSurveys.timeout(host), asked))
                .thenApply(answers -> sum(targets, answers.byMember()));
    }

    private static Savings sum(List<String> targets, Map<String, String> responses) {
        List<String> received = targets.stream().flatMap(name -> Stream.ofNullable(responses.get(name))).toList();
        return SavingsSum.of(
                received.stream().map(RESPONSE::matcher).filter(Matcher::lookingAt).map(SavingsSurvey::decode).toList(),
                targets.size() - received.size());
    }

    private static String encode(SavedBytes saved) {
        return saved.compression() + " " + saved.reuse() + " " + saved.patch() + " " + saved.notPatched();
    }

    private static SavedBytes decode(Matcher response) {
        return new SavedBytes(
                Long.parseLong(response.group(1)),
                Long.parseLong(response.group(2)),
                Long.parseLong(response.group(3)),
                response.group(4));
    }
}
