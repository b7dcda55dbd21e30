package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupSession;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.group.survey.ControlSurvey;
import dev.banyan.overlay.group.survey.Positions;
import dev.banyan.overlay.group.survey.SurveyCodec;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks members about their positions in the tree, and responds to their queries. Queries travel along the tree and open no connection. A core node
 * also asks other core nodes directly, by actor message, if the tree yields no usable response within half of the
 * timeout. Any thread.
 */
final class Surveys {
    private static final Duration TIMEOUT_PER_MEMBER = Duration.ofMillis(8);

    /** The timeout grows only up to this number of members, which keeps a survey within the default timeout of an admin request. */
    private static final int TIMEOUT_MEMBERS_MAX = 1000;

    /** The most members that a survey asks directly. */
    private static final int DIRECT_MEMBERS_MAX = 5000;

    private static final Logger LOG = LoggerFactory.getLogger(Surveys.class);

    private interface Decoder<A> {
        A decode(String member, byte[] response) throws IOException;
    }

    /** One kind of survey: the topic and decoder of its query along the tree, and the equivalent direct request. */
    private record Kind<A>(
            String topic, Decoder<A> decoder, BiFunction<ControlSurvey, NodeId, CompletionStage<A>> askDirectly) {}

    private static final Kind<TreeSurvey.Member> POSITION = new Kind<>(
            QueryService.RESERVED_PREFIX + "position", SurveyCodec::decodePosition, ControlSurvey::askPosition);
    private static final Kind<Optional<OverlayEvent>> LAST_CHANGE = new Kind<>(
            QueryService.RESERVED_PREFIX + "last-change",
            (_, response) -> SurveyCodec.decodeLastChange(response),
            ControlSurvey::askLastChange);
    private static final Kind<Integer> MEMBER_COUNT = new Kind<>(
            StateMessage.Asked.TO_ROOT_PREFIX + "member-count",
            (_, response) -> SurveyCodec.decodeMemberCount(response),
            ControlSurvey::askMemberCount);

    private final QueryService queries;
    private final MemberList members;
    private final Supplier<GroupSession<?>> session;

    /** @param session supplies the current session; not called during construction */
    Surveys(QueryService queries, MemberList members, Supplier<GroupSession<?>> session) {
        this.queries = queries;
        this.members = members;
        this.session = session;
        queries.respond(POSITION.topic(), () -> readTree(this::encodedPosition).thenApply(this::requireFits));
        queries.respond(MEMBER_COUNT.topic(), () -> readTree(tree -> SurveyCodec.encode(countAtRoot(tree))));
        queries.respond(
                LAST_CHANGE.topic(),
                () -> CompletableFuture.completedFuture(
                        SurveyCodec.encode(session.get().lastPlacement().event())));
    }

    /** See {@link dev.banyan.overlay.Group#survey}. */
    CompletionStage<TreeSurvey> survey() {
        return root().thenCompose(root -> ask(POSITION, Optional.empty())
                .thenApply(result -> new TreeSurvey(
                        session.get().context().name(),
                        root.map(NodeId::name),
                        List.copyOf(result.responses().values()),
                        result.silent())));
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
                ? readTree(Surveys::countAtRoot)
                : askOne(MEMBER_COUNT, root.get()));
    }

    private <A> CompletionStage<A> askOne(Kind<A> kind, NodeId member) {
        return ask(kind, Optional.of(member))
                .thenApply(result -> Optional.ofNullable(result.responses().get(member.name()))
                        .orElseThrow(() -> new OverlayException(member.name() + " did not respond within "
                                + Durations.format(timeout())
                                + "; it may be down or detached from the tree")));
    }

    /** @param to empty for all members */
    private <A> CompletionStage<SurveyRound.Result<A>> ask(Kind<A> kind, Optional<NodeId> to) {
        GroupSession<?> current = session.get();
        Duration timeout = timeout();
        Map<String, NodeId> expected = new TreeMap<>();
        for (NodeId member : to.map(List::of).orElseGet(members::all)) {
            expected.merge(
                    member.name(), member, (one, other) -> one.incarnation() > other.incarnation() ? one : other);
        }
        ControlSurvey control =
                new ControlSurvey(current.system(), current.context().name(), timeout);
        SurveyRound<A> round = new SurveyRound<>(
                expected.keySet(),
                reachableDirectly(expected.values()),
                // The request throws if the ActorSystem has stopped; thenCompose turns that into a failed stage.
                member -> CompletableFuture.completedStage(member)
                        .thenCompose(node -> kind.askDirectly().apply(control, node)));
        try {
            queries.poll(kind.topic(), timeout, to.map(NodeId::name), answer -> recordAnswer(kind, answer, round))
                    .thenRun(round::treeQueryEnded);
        } catch (OverlayException e) {
            return CompletableFuture.failedStage(e);
        }
        scheduleUnlessDone(round.result(), timeout.dividedBy(2), round::askMissing);
        scheduleUnlessDone(round.result(), timeout, round::end);
        return round.result();
    }

    /** The configured timeout, extended for a large group. A survey ends earlier when all members have responded. */
    private Duration timeout() {
        Duration configured = host().settings().surveyTimeout();
        Duration bySize = TIMEOUT_PER_MEMBER.multipliedBy(Math.min(members.all().size(), TIMEOUT_MEMBERS_MAX));
        return bySize.compareTo(configured) > 0 ? bySize : configured;
    }

    private List<NodeId> reachableDirectly(Collection<NodeId> members) {
        return members.stream()
                .filter(member -> !member.isEdge() && !host().self().isEdge())
                .limit(DIRECT_MEMBERS_MAX)
                .toList();
    }

    /** Runs {@code task} after the delay, unless {@code done} completes first. */
    private static void scheduleUnlessDone(CompletableFuture<?> done, Duration delay, Runnable task) {
        var _ = done.thenApply(_ -> false)
                .completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS)
                .thenAccept(isDue -> {
                    if (isDue) {
                        task.run();
                    }
                });
    }

    private static <A> void recordAnswer(Kind<A> kind, StateMessage.Answer answer, SurveyRound<A> round) {
        if (answer.value().isEmpty()) {
            round.declined(answer.member());
            return;
        }
        try {
            round.responded(
                    answer.member(),
                    kind.decoder().decode(answer.member(), answer.value().get().bytes()));
        } catch (IOException e) {
            LOG.warn("the response of {} to query {} is malformed: {}", answer.member(), kind.topic(), e.toString());
            round.declined(answer.member());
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
        return readTree(tree -> tree.root().map(Member::id))
                .orTimeout(NodeActors.ASK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <T> CompletableFuture<T> readTree(Function<Attachment, T> query) {
        GroupContext current = session.get().context();
        return current.ask(answer -> answer.complete(query.apply(current.core().attachment())));
    }

    private GroupHost host() {
        return session.get().context().host();
    }
}
