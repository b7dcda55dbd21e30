package dev.banyan.overlay.topic;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.Receipt;
import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.LiveEffect;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether the messages of one publisher have reached the members that they were meant for. One check at a time, on any thread. */
final class DeliveryCheck {
    private static final Duration SURVEY_TIMEOUT_MAX = Duration.ofSeconds(10);
    private static final int LISTED_NAMES_MAX = 10;

    /**
     * The publisher's requirements for an acknowledgement.
     *
     * @param everyMember whether every subscribing or selected member must have each message
     */
    record Requirement(boolean everyMember, int minMembers, Duration timeout) {}

    /**
     * The outcome for some consecutive messages.
     *
     * @param problem why the messages are not acknowledged, as the predicate of a sentence, such as "has reached no subscriber"
     */
    record Verdict(int members, List<Receipt.Departed> departed, boolean rootChanged, Optional<String> problem) {
        /** The verdict for {@code Ack.SENT}, which needs no confirmation. */
        static final Verdict SENT = new Verdict(0, List.of(), false, Optional.empty());
    }

    /** The responses of the selected members, valid for the messages up to {@code number}. */
    private record Survey(long number, List<String> members, CompletionStage<GatheredAnswers<String>> answers) {}

    private final TopicWiring wiring;
    private final PublisherId publisher;
    private final PublisherRecipients recipients;
    private final Requirement requirement;
    private volatile @Nullable Survey survey;

    DeliveryCheck(TopicWiring wiring, PublisherId publisher, PublisherRecipients recipients, Requirement requirement) {
        this.wiring = wiring;
        this.publisher = publisher;
        this.recipients = recipients;
        this.requirement = requirement;
    }

    /**
     * Evaluates the engine's report. If the publisher has selected recipients, they are asked in a survey whether they
     * subscribe; otherwise the stage is complete at once. The stage never fails.
     *
     * @param newestNumber the highest message number with a report so far. A new survey is valid up to that number, so
     *     the checks that are waiting share it
     */
    CompletionStage<Verdict> evaluate(LiveEffect.ReceiptReady report, long newestNumber) {
        if (recipients.isEverybody()) {
            return CompletableFuture.completedStage(verdict(report, report.members(), report.departed(), List.of()));
        }
        List<String> selected = recipients.members();
        List<String> required = recipients.required();
        List<Departed> departed = report.departed().stream()
                .filter(gone -> selected.contains(gone.member().name())
                        || required.contains(gone.member().name())
                        // The labels of a member that has gone are unknown, so it may have been selected.
                        || (gone.cause() != Departed.Cause.DEMOTED && recipients.usesLabels()))
                .toList();
        if (selected.isEmpty() || report.members() == 0) {
            return CompletableFuture.completedStage(verdict(report, 0, departed, required));
        }
        return askOrReuseSurvey(selected, report.number(), newestNumber)
                .thenApply(answers -> {
                    Set<String> confirmed = selected.stream()
                            .filter(member -> SubscriberSurvey.isConfirmedBy(answers, member, report.number()))
                            .filter(member -> departed.stream()
                                    .noneMatch(gone -> gone.member().name().equals(member)))
                            .collect(Collectors.toSet());
                    // Nodes of release 0.3.0 cannot answer the survey, and are assumed to subscribe. If the survey
                    // confirms more members than the report counts, it cannot be trusted, so all selected members are
                    // listed as unconfirmed.
                    boolean trustsSurvey = confirmed.size() <= report.members();
                    return verdict(
                            report,
                            Math.min(confirmed.size(), report.members()),
                            departed,
                            Stream.concat(selected.stream(), required.stream())
                                    .distinct()
                                    .filter(member -> !trustsSurvey || !confirmed.contains(member))
                                    .toList());
                })
                .exceptionally(failure -> new Verdict(
                        0,
                        List.of(),
                        false,
                        Optional.of("is not confirmed by its recipients: "
                                + Objects.requireNonNullElse(failure.getCause(), failure)
                                        .getMessage())));
    }

    private CompletionStage<GatheredAnswers<String>> askOrReuseSurvey(
            List<String> selected, long number, long newestNumber) {
        Survey latestSurvey = survey;
        if (latestSurvey == null
                || latestSurvey.number() < number
                || !latestSurvey.members().equals(selected)) {
            Duration timeout = Collections.min(List.of(requirement.timeout(), SURVEY_TIMEOUT_MAX));
            latestSurvey = new Survey(
                    newestNumber, selected, wiring.survey().ask(wiring.topic(), publisher, selected, timeout));
            survey = latestSurvey;
        }
        return latestSurvey.answers();
    }

    private Verdict verdict(
            LiveEffect.ReceiptReady report, int memberCount, List<Departed> gone, List<String> unconfirmed) {
        List<Receipt.Departed> departed =
                gone.stream().map(DeliveryCheck::toReceiptDeparted).toList();
        Optional<String> problem;
        if (memberCount < requirement.minMembers()) {
            problem = Optional.of("has reached only " + memberCount + " of the " + requirement.minMembers()
                    + " required subscribing members");
        } else if (requirement.everyMember()) {
            problem = describeShortfall(report, memberCount, departed, unconfirmed)
                    .map(
                            text -> text
                                    + (memberCount == 0
                                            ? "; to publish without a confirmation, omit --ack all (Ack.ALL)"
                                            : "; to accept fewer members, replace --ack all (Ack.ALL) by --min-members N (minMembers, AckRequirement.members)"));
        } else {
            problem = Optional.empty();
        }
        return new Verdict(memberCount, departed, !report.sameRoot(), problem);
    }

    private Optional<String> describeShortfall(
            LiveEffect.ReceiptReady report,
            int memberCount,
            List<Receipt.Departed> departed,
            List<String> unconfirmed) {
        String confirmedText = "is confirmed by " + memberCount + (memberCount == 1 ? " member" : " members");
        if (!departed.isEmpty()) {
            return Optional.of(confirmedText + ", but not by "
                    + NameList.abbreviated(
                            departed.stream().map(DeliveryCheck::describe).toList(), LISTED_NAMES_MAX));
        }
        if (!unconfirmed.isEmpty()) {
            return Optional.of(
                    confirmedText + ", but by no subscriber on " + NameList.abbreviated(unconfirmed, LISTED_NAMES_MAX));
        }
        if (memberCount == 0) {
            return Optional.of("has reached no subscriber"
                    + (wiring.resolver().contact() == GroupContact.ESTABLISHED
                            ? ""
                            : ", because this node has not met another member of its group; check its seeds"));
        }
        return report.partitioned() && (recipients.isEverybody() || recipients.usesLabels())
                ? Optional.of(confirmedText + ", but others are unreachable and may subscribe too (see 'banyan tree')")
                : Optional.empty();
    }

    private static String describe(Receipt.Departed gone) {
        return gone.member()
                + switch (gone.cause()) {
                    case LEFT -> " (left the group)";
                    case STRUCK -> " (stopped responding)";
                    case DEMOTED -> " (too slow, or does not permit this publisher)";
                };
    }

    private static Receipt.Departed toReceiptDeparted(Departed gone) {
        Receipt.Cause cause = switch (gone.cause()) {
            case GONE -> Receipt.Cause.LEFT;
            case STRUCK -> Receipt.Cause.STRUCK;
            case DEMOTED -> Receipt.Cause.DEMOTED;
        };
        return new Receipt.Departed(gone.member().name(), cause);
    }
}
