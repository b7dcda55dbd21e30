package dev.banyan.overlay.member;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TransferTraffic;
import dev.banyan.overlay.bulk.TransferSnapshot;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.state.QueryService;
import dev.banyan.overlay.transfers.TransferHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks all members from whom they have received the content of a transfer, and responds to such queries. Any thread. */
final class TrafficSurvey {
    static final String TOPIC = QueryService.RESERVED + "transfer-links";
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(2);

    /** Within the default timeout of an admin request. */
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(8);

    private static final Duration TIME_PER_MEMBER = Duration.ofMillis(8);

    /** A response lists this many senders, those with most bytes. */
    private static final int SENDERS_MAX = 64;

    /** A line of a response: the bytes, the sender, and whether that was in another site. */
    private static final Pattern LINE = Pattern.compile("(\\d{1,15}) (\\S+) (true|false).*");

    private final Questions<String, String> questions;
    private final IntSupplier members;

    TrafficSurvey(QueryService queries, TransferHistory history, IntSupplier members) {
        this.questions = queries.reserved(TOPIC, TopicCodec.text(), TopicCodec.text());
        this.members = members;
        questions.answerLater(id -> CompletableFuture.completedStage(id)
                .thenApply(TransferId::parse)
                .thenApply(history::receivedByPeer)
                .thenApply(TrafficSurvey::encode));
    }

    private static String encode(SortedMap<String, TransferSnapshot.Received> received) {
        return received.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(TransferSnapshot.Received::bytes)
                        .reversed()))
                .limit(SENDERS_MAX)
                .map(sender -> sender.getValue().bytes() + " " + sender.getKey() + " "
                        + sender.getValue().crossSite())
                .collect(Collectors.joining("\n"));
    }

    /** See {@link dev.banyan.overlay.Group#traffic}. */
    CompletionStage<TransferTraffic> ask(String transferId) {
        TransferId id = parse(transferId);
        Duration bySize = TIME_PER_MEMBER.multipliedBy(members.getAsInt());
        Duration timeout = Collections.min(List.of(TIMEOUT_MAX, Collections.max(List.of(TIMEOUT_MIN, bySize))));
        return questions.ask(id.toString(), timeout).thenApply(TrafficSurvey::traffic);
    }

    /** Parses an ID that an application has given. */
    static TransferId parse(String transferId) {
        try {
            return TransferId.parse(transferId);
        } catch (IllegalArgumentException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    private static TransferTraffic traffic(GatheredAnswers<String> answers) {
        List<TransferTraffic.Link> links = new ArrayList<>();
        answers.byMember()
                .forEach((to, response) -> response.lines()
                        .map(LINE::matcher)
                        .filter(Matcher::matches)
                        .forEach(line -> links.add(new TransferTraffic.Link(
                                line.group(2),
                                to,
                                Long.parseLong(line.group(1)),
                                Boolean.parseBoolean(line.group(3))))));
        links.sort(Comparator.comparing(TransferTraffic.Link::to).thenComparing(TransferTraffic.Link::from));
        return new TransferTraffic(
                links,
                Stream.concat(answers.silent().stream(), answers.without().stream())
                        .sorted()
                        .toList());
    }
}
