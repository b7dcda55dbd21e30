package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.deploy.core.Tickets;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.store.StoredImages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets deployed versions to the members that lack them. At the root, it collects their requests, asks all members who has and who lacks the version,
 * and tells holders whom to send it to. At a holder, it starts these transfers. Thread-safe.
 */
public final class ContentSupply {
    private static final Logger LOG = LoggerFactory.getLogger(ContentSupply.class);

    /** The time that other members get to join a request, and a transfer to be announced. */
    private static final Duration GATHER = Duration.ofMillis(300);

    /** Queries after which the root no longer waits for undecided members. They get a later transfer. */
    private static final int ROUNDS_MAX = 10;

    /** Versions that the root plans, or a holder sends, at once. */
    private static final int VERSIONS_MAX = 16;

    /** Recipients of one transfer, so that the order fits into {@code banyan.state.value-limit}. */
    private static final int RECIPIENTS_MAX = 2000;

    private final DeployContext context;
    private final Function<DeployMessages.Want, SupplyPlan.Demand> demand;
    private final Questions<DeployMessages.Want, SupplyPlan.Holding> holdings;
    private final Questions<DeployMessages.Order, String> orders;
    private final Set<String> planning = ConcurrentHashMap.newKeySet();

    /** One element for each transfer in progress. */
    private final Queue<String> sending = new ConcurrentLinkedQueue<>();

    /** @param demand this member's need for a version; must not block */
    public ContentSupply(
            DeployContext context, QueryService queries, Function<DeployMessages.Want, SupplyPlan.Demand> demand) {
        this.context = context;
        this.demand = demand;
        this.holdings =
                queries.reserved(QueryService.RESERVED + "deploy-holding", DeployMessages.WANT, DeployMessages.HOLDING);
        this.orders = queries.reserved(QueryService.RESERVED + "deploy-order", DeployMessages.ORDER, TopicCodec.text());
        holdings.answer(this::holding);
        orders.answer(this::send);
    }

    /** This member's own need for a version. */
    SupplyPlan.Need need(DeployMessages.Want want) {
        return demand.apply(want).need();
    }

    /** Asks all members about a version. */
    public CompletionStage<SortedMap<String, SupplyPlan.Holding>> locate(DeployMessages.Want want) {
        return holdings.ask(want, MemberSurveys.timeout(context.host())).thenApply(GatheredAnswers::byMember);
    }

    /** A member has asked this node, as the root, for a version. Does not block. */
    public void wanted(DeployMessages.Want want) {
        String key = want.supplyName();
        if (planning.size() < VERSIONS_MAX && planning.add(key)) {
            var unused = gather(want, 1)
                    .thenCompose(members -> order(want, members))
                    .thenCompose(sent -> context.thread().call(GATHER, () -> key))
                    .whenComplete((done, failure) -> {
                        planning.remove(key);
                        if (failure != null) {
                            LOG.debug("cannot plan the transfer of {}; the members ask again", key, failure);
                        }
                    });
        }
    }

    private CompletableFuture<SortedMap<String, SupplyPlan.Holding>> gather(DeployMessages.Want want, int round) {
        return context.thread()
                .call(GATHER, () -> locate(want))
                .thenCompose(members -> members)
                .thenCompose(members -> round < ROUNDS_MAX
                                && members.values().stream()
                                        .anyMatch(member -> member.demand().need() == SupplyPlan.Need.UNDECIDED)
                        ? gather(want, round + 1)
                        : CompletableFuture.completedFuture(members));
    }

    private CompletableFuture<Void> order(DeployMessages.Want want, SortedMap<String, SupplyPlan.Holding> members) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        SupplyPlan.of(
                        members,
                        context.host().sites(),
                        ThreadLocalRandom.current().nextInt())
                .forEach((holder, recipients) -> {
                    for (int from = 0; from < recipients.size(); from += RECIPIENTS_MAX) {
                        Tickets tickets = Tickets.of(
                                want.content().version(),
                                recipients.subList(from, Math.min(recipients.size(), from + RECIPIENTS_MAX)));
                        sent.add(orders.ask(
                                        new DeployMessages.Order(want.name(), want.content(), tickets),
                                        MemberSurveys.timeout(context.host()),
                                        List.of(holder))
                                .toCompletableFuture());
                    }
                });
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }

    private SupplyPlan.Holding holding(DeployMessages.Want want) {
        DeployedName versions = context.versionsOf(want.name()).orElse(null);
        try {
            boolean isOffered =
                    want.purpose() == DeployMessages.Purpose.LOOKUP || isRecorded(want.name(), want.content());
            return new SupplyPlan.Holding(
                    isOffered && versions != null && versions.holds(DeployedName.idOf(want.content())),
                    sending.contains(want.supplyName()),
                    demand.apply(want));
        } catch (IOException e) {
            throw new OverlayException("cannot read the versions of " + want.name() + ": " + e.getMessage(), e);
        }
    }

    /** Returns the ID of the transfer; empty if there is none. */
    private String send(DeployMessages.Order order) {
        VersionId id = DeployedName.idOf(order.content());
        String key = DeployedName.supplyName(order.name(), order.content());
        List<String> recipients = context.host().members().stream()
                .filter(member -> !member.equals(context.self())
                        && order.recipients().include(order.content().version(), member))
                .toList();
        DeployedName versions = context.versionsOf(order.name()).orElse(null);
        // Small versions have room of their own, so that they do not wait for large ones.
        boolean isSmall = order.content().streamBytes() <= TransferHeader.SMALL_BYTES_MAX;
        // Any member can forge an order, so it must not expose a directory that was only sent to this one.
        if (versions == null
                || recipients.isEmpty()
                || sending.size() >= (isSmall ? 2 * VERSIONS_MAX : VERSIONS_MAX)
                || !isRecorded(order.name(), order.content())) {
            return "";
        }
        try {
            SentDirectory version =
                    versions.open(id, order.content().withOwners()).orElse(null);
            if (version == null) {
                return "";
            }
            Transfer transfer = context.host().sender().supply(key, version, versions.path(), recipients);
            sending.add(key);
            transfer.completion().whenComplete((result, failure) -> {
                if (failure != null
                        || result.missing().stream()
                                .anyMatch(member -> member.outcome() == MemberResult.Outcome.FAILED)) {
                    verify(versions, id);
                }
                sending.remove(key);
            });
            return transfer.id();
        } catch (IOException | OverlayException e) {
            verify(versions, id);
            throw new OverlayException(
                    "cannot send version " + id.shortText() + " of " + order.name() + ": " + e.getMessage(), e);
        }
    }

    /** Whether a signed record names the version, as a pushed image or in a deployment's history. */
    private boolean isRecorded(String name, Content content) {
        String repository = context.images().repositories().get(name);
        if (repository != null) {
            return context.images().trusted().of(repository).stream()
                    .anyMatch(image -> image.content().version().equals(content.version()));
        }
        return !StoredImages.isName(name)
                && context.trusted(name).values().stream().anyMatch(ledger -> ledger.mentions(content.version()));
    }

    /** A failed transfer may mean that this copy has been modified. It is then no longer offered. */
    private void verify(DeployedName versions, VersionId id) {
        try {
            if (!context.thread().isStopped()) {
                versions.verify(id);
            }
        } catch (IOException e) {
            LOG.warn("cannot verify version {} of {}: {}", id.shortText(), versions.path(), e.toString());
        }
    }
}
