package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.MemberHashes;
import dev.banyan.overlay.deploy.core.SupplyPlan;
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
 * Supplies deployed versions to the members that lack them. The root collects their requests, queries all members, and assigns the recipients to
 * holders. A holder starts the transfers. Thread-safe.
 */
public final class ContentSupply {
    private static final Logger LOG = LoggerFactory.getLogger(ContentSupply.class);

    /**
     * The root waits this long before each query, so that one query serves several requests. It waits again after
     * planning, so that the transfers are announced before it plans the same version again.
     */
    private static final Duration BATCH_DELAY = Duration.ofMillis(300);

    /** The number of query rounds after which the root stops waiting for members whose need is undecided. They get a later transfer. */
    private static final int ROUNDS_MAX = 10;

    /** The limit on the root's concurrent plans, and on a holder's transfers (doubled to send a small version). */
    private static final int CONCURRENT_SUPPLIES_MAX = 16;

    /** The maximum number of recipients of one transfer, so that the request fits into {@code banyan.state.value-limit}. */
    private static final int RECIPIENTS_MAX = 2000;

    private final DeployContext context;
    private final Function<DeployMessages.Want, SupplyPlan.Demand> demand;
    private final Questions<DeployMessages.Want, SupplyPlan.Holding> holdingQuery;
    private final Questions<DeployMessages.SendRequest, String> sendQuery;
    private final Set<String> suppliesBeingPlanned = ConcurrentHashMap.newKeySet();

    /** The supply name of each transfer in progress. It repeats if a version is sent in several transfers. */
    private final Queue<String> suppliesBeingSent = new ConcurrentLinkedQueue<>();

    /** @param demand returns this member's need for a version; must not block */
    public ContentSupply(
            DeployContext context, QueryService queries, Function<DeployMessages.Want, SupplyPlan.Demand> demand) {
        this.context = context;
        this.demand = demand;
        this.holdingQuery = queries.reservedQuestions(
                QueryService.RESERVED_PREFIX + "deploy-holding", DeployMessages.WANT, DeployMessages.HOLDING);
        this.sendQuery = queries.reservedQuestions(
                QueryService.RESERVED_PREFIX + "deploy-order", DeployMessages.SEND_REQUEST, TopicCodec.text());
        holdingQuery.answer(this::ownHolding);
        sendQuery.answer(this::send);
    }

    SupplyPlan.Need ownNeed(DeployMessages.Want want) {
        return demand.apply(want).need();
    }

    /** Asks all members whether they hold or need a version, and returns the responses by member. */
    public CompletionStage<SortedMap<String, SupplyPlan.Holding>> locate(DeployMessages.Want want) {
        return holdingQuery.ask(want, MemberSurveys.timeout(context.host())).thenApply(GatheredAnswers::byMember);
    }

    /** On the root, plans the transfers of a version that a member has requested. Does not block. */
    public void planTransfers(DeployMessages.Want want) {
        String supplyName = want.supplyName();
        if (suppliesBeingPlanned.size() < CONCURRENT_SUPPLIES_MAX && suppliesBeingPlanned.add(supplyName)) {
            var _ = locateUntilDecided(want, 1)
                    .thenCompose(members -> assignHolders(want, members))
                    .thenCompose(_ -> context.thread().call(BATCH_DELAY, () -> supplyName))
                    .whenComplete((_, failure) -> {
                        suppliesBeingPlanned.remove(supplyName);
                        if (failure != null) {
                            LOG.debug("cannot plan the transfer of {}; the members ask again", supplyName, failure);
                        }
                    });
        }
    }

    private CompletableFuture<SortedMap<String, SupplyPlan.Holding>> locateUntilDecided(
            DeployMessages.Want want, int round) {
        return context.thread()
                .call(BATCH_DELAY, () -> locate(want))
                .thenCompose(members -> members)
                .thenCompose(members -> round < ROUNDS_MAX
                                && members.values().stream()
                                        .anyMatch(member -> member.demand().need() == SupplyPlan.Need.UNDECIDED)
                        ? locateUntilDecided(want, round + 1)
                        : CompletableFuture.completedFuture(members));
    }

    private CompletableFuture<Void> assignHolders(
            DeployMessages.Want want, SortedMap<String, SupplyPlan.Holding> members) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        SupplyPlan.of(
                        members,
                        context.host().sites(),
                        ThreadLocalRandom.current().nextInt())
                .forEach((holder, recipients) -> {
                    for (int from = 0; from < recipients.size(); from += RECIPIENTS_MAX) {
                        MemberHashes hashes = MemberHashes.of(
                                want.content().version(),
                                recipients.subList(from, Math.min(recipients.size(), from + RECIPIENTS_MAX)));
                        sent.add(sendQuery
                                .ask(
                                        new DeployMessages.SendRequest(want.name(), want.content(), hashes),
                                        MemberSurveys.timeout(context.host()),
                                        List.of(holder))
                                .toCompletableFuture());
                    }
                });
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new));
    }

    private SupplyPlan.Holding ownHolding(DeployMessages.Want want) {
        DeployedVersions versions = context.versionsOf(want.name()).orElse(null);
        try {
            boolean isOffered =
                    want.purpose() == DeployMessages.Purpose.LOOKUP || isRecorded(want.name(), want.content());
            return new SupplyPlan.Holding(
                    isOffered && versions != null && versions.hasUnmodifiedCopy(DeployedVersions.idOf(want.content())),
                    suppliesBeingSent.contains(want.supplyName()),
                    demand.apply(want));
        } catch (IOException e) {
            throw new OverlayException("cannot read the versions of " + want.name() + ": " + e.getMessage(), e);
        }
    }

    /** Starts the requested transfer and returns its ID; empty if the request is declined. */
    private String send(DeployMessages.SendRequest request) {
        VersionId id = DeployedVersions.idOf(request.content());
        String supplyName = DeployedVersions.supplyName(request.name(), request.content());
        List<String> recipients = context.host().members().stream()
                .filter(member -> !member.equals(context.self())
                        && request.recipients().contains(request.content().version(), member))
                .toList();
        DeployedVersions versions = context.versionsOf(request.name()).orElse(null);
        // Small versions have a higher limit of concurrent transfers, so that they do not wait for large ones.
        boolean isSmall = request.content().streamBytes() <= TransferHeader.SMALL_BYTES_MAX;
        // Any member can forge a request, so supply only recorded versions, never a directory that was merely sent to
        // this member.
        if (versions == null
                || recipients.isEmpty()
                || suppliesBeingSent.size() >= (isSmall ? 2 * CONCURRENT_SUPPLIES_MAX : CONCURRENT_SUPPLIES_MAX)
                || !isRecorded(request.name(), request.content())) {
            return "";
        }
        try {
            SentDirectory version =
                    versions.open(id, request.content().withOwners()).orElse(null);
            if (version == null) {
                return "";
            }
            Transfer transfer =
                    context.host().sender().sendStoredVersion(supplyName, version, versions.path(), recipients);
            suppliesBeingSent.add(supplyName);
            transfer.completion().whenComplete((result, failure) -> {
                if (failure != null
                        || result.missing().stream()
                                .anyMatch(member -> member.outcome() == MemberResult.Outcome.FAILED)) {
                    verify(versions, id);
                }
                suppliesBeingSent.remove(supplyName);
            });
            return transfer.id();
        } catch (IOException | OverlayException e) {
            verify(versions, id);
            throw new OverlayException(
                    "cannot send version " + id.shortText() + " of " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /** Whether a signed record names the version, as a pushed image or in a deployment's history. */
    private boolean isRecorded(String name, Content content) {
        String repository = context.images().repositories().get(name);
        if (repository != null) {
            return context.images().trusted().of(repository).stream()
                    .anyMatch(image -> image.content().version().equals(content.version()));
        }
        return !StoredImages.isRepositoryName(name)
                && context.trusted(name).values().stream()
                        .anyMatch(ledger -> ledger.mentionsVersion(content.version()));
    }

    /** Verifies the copy after a failed transfer, so that a modified copy is no longer offered. */
    private void verify(DeployedVersions versions, VersionId id) {
        try {
            if (!context.thread().isStopped()) {
                versions.verify(id);
            }
        } catch (IOException e) {
            LOG.warn("cannot verify version {} of {}: {}", id.shortText(), versions.path(), e.toString());
        }
    }
}
