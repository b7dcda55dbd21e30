package dev.banyan.overlay.node.member;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.TransferTraffic;
import dev.banyan.overlay.engine.bulk.TransferSnapshot;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.transfers.TransferHistory;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks all members from whom they have received the content of a transfer, and responds to such queries. Members also report what they have sent to
 * other sites, which stands in for the report of a recipient that has failed or restarted. Any thread.
 */
final class TrafficSurvey {
    static final String TOPIC = QueryService.RESERVED_PREFIX + "transfer-links";
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(2);

    /** Shorter than the default timeout of an admin request. */
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(8);

    private static final Duration TIMEOUT_PER_MEMBER = Duration.ofMillis(8);

    /** A response lists at most this many senders and this many recipients, preferring those with the most bytes. */
    private static final int PEERS_MAX = 64;

    /** A line of a response: the bytes, the sender, and whether the sender was in another site. */
    private static final Pattern RECEIVED_LINE = Pattern.compile("(\\d{1,15}) (\\S+) (true|false).*");

    /** A line of a response: the bytes, and the name, incarnation and site of a recipient in another site. */
    private static final Pattern SENT_LINE = Pattern.compile("sent (\\d{1,15}) (\\S+) (\\S+) (.*)");

    /** Begins the first line of a response, which states the responder's incarnation. */
    private static final String INCARNATION_PREFIX = "incarnation ";

    private final Questions<String, String> questions;
    private final IntSupplier memberCount;

    TrafficSurvey(QueryService queries, TransferHistory history, IntSupplier memberCount, LongSupplier incarnation) {
        this.questions = queries.reservedQuestions(TOPIC, TopicCodec.text(), TopicCodec.text());
        this.memberCount = memberCount;
        questions.answerLater(id -> CompletableFuture.completedStage(id)
                .thenApply(TransferId::parse)
                .thenApply(parsed -> encode(
                        incarnation.getAsLong(), history.receivedByPeer(parsed), history.exportedByPeer(parsed))));
    }

    static String encode(
            long incarnation,
            Map<String, TransferSnapshot.Received> received,
            Map<NodeId, TransferSnapshot.Exported> exported) {
        Stream<String> senders = received.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(TransferSnapshot.Received::bytes)
                        .reversed()))
                .limit(PEERS_MAX)
                .map(sender -> sender.getValue().bytes() + " " + sender.getKey() + " "
                        + sender.getValue().crossSite());
        Stream<String> recipients = exported.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(TransferSnapshot.Exported::bytes)
                        .reversed()))
                .limit(PEERS_MAX)
                .map(peer -> "sent " + peer.getValue().bytes() + " "
                        + peer.getKey().name() + " " + peer.getKey().incarnation() + " "
                        + peer.getValue().site().path());
        return Stream.concat(Stream.of(INCARNATION_PREFIX + incarnation), Stream.concat(senders, recipients))
                .collect(Collectors.joining("\n"));
    }

    /** Implements {@link dev.banyan.overlay.Group#traffic}. {@code liveSites} maps current members to their sites. */
    CompletionStage<SurveyedTraffic> ask(String transferId, SortedMap<String, String> liveSites) {
        TransferId id = parse(transferId);
        Duration scaledTimeout = TIMEOUT_PER_MEMBER.multipliedBy(memberCount.getAsInt());
        Duration timeout = Collections.min(List.of(TIMEOUT_MAX, Collections.max(List.of(TIMEOUT_MIN, scaledTimeout))));
        return questions.ask(id.toString(), timeout).thenApply(answers -> mergeResponses(answers, liveSites));
    }

    /** Parses a transfer ID from the application. Throws {@link OverlayException} if it is malformed. */
    static TransferId parse(String transferId) {
        try {
            return TransferId.parse(transferId);
        } catch (IllegalArgumentException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    static SurveyedTraffic mergeResponses(GatheredAnswers<String> answers, SortedMap<String, String> liveSites) {
        SortedMap<TransferTraffic.Link, Long> bytesByLink = new TreeMap<>(Comparator.comparing(TransferTraffic.Link::to)
                .thenComparing(TransferTraffic.Link::from)
                .thenComparing(TransferTraffic.Link::crossesSites));
        SortedMap<String, String> sites = new TreeMap<>(liveSites);
        answers.byMember().forEach((member, response) -> {
            lines(response, RECEIVED_LINE)
                    .forEach(line -> bytesByLink.merge(
                            new TransferTraffic.Link(line.group(2), member, 0, Boolean.parseBoolean(line.group(3))),
                            Long.parseLong(line.group(1)),
                            Long::sum));
            lines(response, SENT_LINE)
                    .filter(line -> !hasResponded(answers, line.group(2), line.group(3)))
                    .forEach(line -> {
                        bytesByLink.merge(
                                new TransferTraffic.Link(member, line.group(2), 0, true),
                                Long.parseLong(line.group(1)),
                                Long::sum);
                        sites.putIfAbsent(line.group(2), line.group(4));
                    });
        });
        List<TransferTraffic.Link> links = new ArrayList<>();
        bytesByLink.forEach(
                (link, sum) -> links.add(new TransferTraffic.Link(link.from(), link.to(), sum, link.crossesSites())));
        List<String> unreported = Stream.concat(answers.silent().stream(), answers.without().stream())
                .sorted()
                .toList();
        return new SurveyedTraffic(new TransferTraffic(links, unreported), sites);
    }

    private static Stream<Matcher> lines(String response, Pattern pattern) {
        return response.lines().map(pattern::matcher).filter(Matcher::matches);
    }

    /** Whether this incarnation of the member has responded. A response that states no incarnation matches any. */
    private static boolean hasResponded(GatheredAnswers<String> answers, String member, String incarnation) {
        String response = answers.byMember().get(member);
        return response != null
                && (!response.startsWith(INCARNATION_PREFIX)
                        || response.lines().limit(1).anyMatch((INCARNATION_PREFIX + incarnation)::equals));
    }
}
