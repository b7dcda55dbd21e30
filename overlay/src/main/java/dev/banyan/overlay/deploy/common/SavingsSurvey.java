package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.transfers.SavingsSum;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Asks members how many bytes they saved when they received a version, and responds to that query on this member. Thread-safe; no method blocks. */
public final class SavingsSurvey {
    /** Matches a response: the components of {@link SavedBytes}. A member that remembers no transfer responds with an empty string. */
    private static final Pattern RESPONSE = Pattern.compile("(\\d{1,15}) (\\d{1,15}) (\\d{1,15}) (.*)");

    /** The maximum number of member names that fit into a query. With more targets, the query goes to all members. */
    private static final int NAMES_MAX = 100;

    /** Each transfer takes one query. Above this limit, no query is sent, and all members count as silent. */
    private static final int TRANSFERS_MAX = 16;

    private final DeployHost host;
    private final Questions<String, String> questions;

    public SavingsSurvey(DeployHost host, QueryService queries) {
        this.host = host;
        this.questions = queries.reservedQuestions(
                QueryService.RESERVED_PREFIX + "deploy-savings", TopicCodec.text(), TopicCodec.text());
        questions.answerLater(transferName -> CompletableFuture.completedStage(
                host.savedBytes(transferName).map(SavingsSurvey::encode).orElse("")));
    }

    /**
     * See {@link dev.banyan.overlay.Deployments#savings}.
     *
     * @param version the ID of the version's files alone, without its hooks and images
     */
    public CompletionStage<Savings> ask(DeploymentStatus status, String version) {
        List<String> upToDateMembers = status.members().stream()
                .filter(member -> member.state() == DeploymentStatus.MemberState.CURRENT)
                .map(DeploymentStatus.Member::name)
                .toList();

        return ask(
                version.isEmpty() ? List.of() : List.of(ReceivedDirectories.supplyName(status.plainName(), version)),
                upToDateMembers);
    }

    /** Sums the savings of the named transfers. Counts only each member's first reason for not using a patch. */
    public CompletionStage<Savings> ask(List<String> transfers, List<String> members) {
        List<String> targets = members.stream().filter(host.members()::contains).toList();
        if (targets.isEmpty() || transfers.size() > TRANSFERS_MAX) {
            return CompletableFuture.completedStage(SavingsSum.of(List.of(), targets.size()));
        }
        List<String> addressees = targets.size() > NAMES_MAX ? List.of() : targets;
        CompletionStage<Map<String, SavedBytes>> sums = CompletableFuture.completedStage(
                targets.stream().collect(Collectors.toMap(member -> member, _ -> SavedBytes.NONE)));
        for (String transfer : transfers) {
            sums = sums.thenCompose(earlier -> questions
                    .ask(transfer, MemberSurveys.timeout(host), addressees)
                    .thenApply(answers -> addResponses(earlier, answers.byMember())));
        }
        return sums.thenApply(saved -> SavingsSum.of(saved.values(), targets.size() - saved.size()));
    }

    /** Adds the responses to the earlier sums, and drops the members that have not responded. */
    private static Map<String, SavedBytes> addResponses(
            Map<String, SavedBytes> earlier, Map<String, String> responses) {
        Map<String, SavedBytes> sums = new TreeMap<>();
        earlier.forEach((member, saved) -> Optional.ofNullable(responses.get(member))
                .map(RESPONSE::matcher)
                .ifPresent(response -> sums.put(member, response.lookingAt() ? saved.plus(decode(response)) : saved)));
        return sums;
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
