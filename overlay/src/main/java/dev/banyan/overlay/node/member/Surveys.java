package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupSession;
import dev.banyan.overlay.group.survey.Positions;
import dev.banyan.overlay.group.survey.SurveyCodec;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks members about their positions in the tree, and responds to their queries. Queries travel along the tree and open no connection. Any thread.
 */
final class Surveys {
    private static final Duration TIMEOUT_PER_MEMBER = Duration.ofMillis(8);

    /** The timeout grows only up to this number of members, which keeps a survey within the default timeout of an admin request. */
    private static final int TIMEOUT_MEMBERS_MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(Surveys.class);

    private interface Decoder<A> {
        A decode(String member, byte[] response) throws IOException;
    }

    /** One kind of survey: the topic and decoder of its query. */
    private record Kind<A>(String topic, Decoder<A> decoder) {}

    private static final Kind<TreeSurvey.Member> POSITION =
            new Kind<>(QueryService.RESERVED_PREFIX + "position", SurveyCodec::decodePosition);
    private static final Kind<Optional<OverlayEvent>> LAST_CHANGE = new Kind<>(
            QueryService.RESERVED_PREFIX + "last-change", (_, response) -> SurveyCodec.decodeLastChange(response));
    private static final Kind<Integer> MEMBER_COUNT = new Kind<>(
            StateMessage.Asked.TO_ROOT_PREFIX + "member-count",
            (_, response) -> SurveyCodec.decodeMemberCount(response));

    private final QueryService queries;
    private final MemberList members;
    private final Supplier<GroupSession<?>> session;

    /** @param session supplies the current session; not called during construction */
    Surveys(QueryService queries, MemberList members, Supplier<GroupSession<?>> session) {
        this.queries = queries;
        this.members = members;
        this.session = session;
        queries.respond(
                POSITION.topic(),
                () -> session.get().readTree(this::encodedPosition).thenApply(this::requireFits));
        queries.respond(
                MEMBER_COUNT.topic(), () -> session.get().readTree(tree -> SurveyCodec.encode(countAtRoot(tree))));
        queries.respond(
                LAST_CHANGE.topic(),
                () -> CompletableFuture.completedFuture(
                        SurveyCodec.encode(session.get().lastPlacement().event())));
    }

    /** See {@link dev.banyan.overlay.Group#survey}. */
    CompletionStage<TreeSurvey> survey() {
        return root().thenCompose(root -> {
            Set<String> expected = members.names();
            return ask(POSITION, Optional.empty())
                    .thenApply(responses -> new TreeSurvey(
                            session.get().name(),
                            root.map(NodeId::name),
                            List.copyOf(responses.values()),
                            expected.stream()
                                    .filter(member -> !responses.containsKey(member))
                                    .toList()));
        });
    }

    /**
     * Asks a member for the last change of its position in the tree, with the reason. The response is empty if the
     * member never had a position. The stage fails with an {@link OverlayException} on a timeout.
     *
     * @return empty if no member of that name is known
     */
    Optional<CompletionStage<Optional<OverlayEvent>>> askLastChange(String member) {
        return members.all().stream()
                .filter(node -> node.name().equals(member))
                .max(Comparator.comparingLong(NodeId::incarnation))
                .map(node -> node.equals(host().self())
                        ? CompletableFuture.completedStage(
                                session.get().lastPlacement().event())
                        : askOne(LAST_CHANGE, node));
    }

    /** The number of members that a transfer would reach now. Only the root knows it, so the query travels only up the tree. */
    CompletionStage<Integer> memberCount() {
        return root().thenCompose(root -> root.isEmpty() || root.get().equals(host().self())
                ? session.get().readTree(Surveys::countAtRoot)
                : askOne(MEMBER_COUNT, root.get()));
    }

    private <A> CompletionStage<A> askOne(Kind<A> kind, NodeId member) {
        return ask(kind, Optional.of(member.name()))
                .thenApply(responses -> Optional.ofNullable(responses.get(member.name()))
                        .orElseThrow(() -> new OverlayException(
                                Reason.TIMEOUT,
                                member.name() + " did not respond within "
                                        + Durations.format(timeout())
                                        + "; it may be down or detached from the tree")));
    }

    /**
     * Returns the responses that arrive in time, by member name.
     *
     * @param to empty for all members
     */
    private <A> CompletionStage<Map<String, A>> ask(Kind<A> kind, Optional<String> to) {
        Map<String, A> responses = new ConcurrentSkipListMap<>();
        try {
            return queries.poll(kind.topic(), timeout(), to, answer -> recordAnswer(kind, answer, responses))
                    .thenApply(_ -> responses);
        } catch (OverlayException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    /** The configured timeout, extended for a large group. A survey ends earlier when all members have responded. */
    private Duration timeout() {
        Duration configured = host().settings().surveyTimeout();
        Duration bySize = TIMEOUT_PER_MEMBER.multipliedBy(Math.min(members.all().size(), TIMEOUT_MEMBERS_MAX));
        return bySize.compareTo(configured) > 0 ? bySize : configured;
    }

    private static <A> void recordAnswer(Kind<A> kind, StateMessage.Answer answer, Map<String, A> responses) {
        if (answer.value().isEmpty()) {

            return;
        }
        try {
            responses.put(
                    answer.member(),
                    kind.decoder().decode(answer.member(), answer.value().get().bytes()));
        } catch (IOException e) {
            LOG.warn("the response of {} to query {} is malformed: {}", answer.member(), kind.topic(), e.toString());
        }
    }

    private byte[] encodedPosition(Attachment tree) {
        return SurveyCodec.encode(
                Positions.of(host().self(), tree, host().links().counters()));
    }

    /** Returns the encoded position, or throws if it is too long, because an oversized message would close the tree link. */
    private byte[] requireFits(byte[] position) {
        if (position.length > host().settings().controlBytesMax() / 4 * 3) {
            throw new OverlayException(
                    "this node's list of children has " + position.length
                            + " bytes, too many for a survey; lower banyan.tree.fan-out or raise banyan.link.control-frame-limit");
        }
        return position;
    }

    private static int countAtRoot(Attachment tree) {
        return tree.parent().isEmpty() && tree.isAttached() ? tree.subtreeSize() + 1 : 0;
    }

    private CompletableFuture<Optional<NodeId>> root() {
        return session.get()
                .readTree(tree -> tree.root().map(Member::id))
                .orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private GroupHost host() {
        return session.get().host();
    }
}
