package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.SupplyPlan;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.VersionSupply;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.group.Callbacks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Downloads the version that the members have, if this deployer lacks it, so that the next version can be sent as a
 * patch. A new deployer thus costs one download, not a whole copy for every member. Thread-safe; no method blocks.
 */
public record PatchBases(
        DeployContext context, RootRequests root, ContentSupply supply, VersionSupply transfers, boolean isEnabled) {
    private static final Logger LOG = LoggerFactory.getLogger(PatchBases.class);

    /** A holder with a slow uplink delays a deployment by at most this long. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Completes when this node has the base of a new version, or will do without it. Never fails. */
    public CompletableFuture<?> obtain(DeployMessages.Want base) {
        // A node without a receive directory cannot accept the transfer.
        if (!isEnabled
                || context.storage().directory().isEmpty()
                || base.content().digest().isEmpty()
                || base.content().streamBytes() < TransferHeader.REUSE_BYTES_MIN) {
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.supplyAsync(() -> shouldDownload(base), Callbacks.POOL)
                .thenCompose(isNeeded -> isNeeded
                        ? supply.locate(base)
                                .thenApply(members -> members.values().stream().anyMatch(SupplyPlan.Holding::holds))
                        : CompletableFuture.completedFuture(false))
                .thenCompose(isHeld -> isHeld ? download(base) : CompletableFuture.completedFuture(false))
                .exceptionally(failure -> {
                    LOG.debug("cannot download the base of {}", base.name(), failure);
                    return false;
                });
    }

    /** False if this node has the base, is a target that downloads it anyway, or would evict other content for it. */
    private boolean shouldDownload(DeployMessages.Want base) {
        try {
            DeployedVersions versions = context.versionsOf(base.name()).orElseThrow();
            return !Set.of(SupplyPlan.Need.LACKING, SupplyPlan.Need.RECEIVING).contains(supply.ownNeed(base))
                    && !versions.hasUnmodifiedCopy(DeployedVersions.idOf(base.content()))
                    && context.storage().directories().budget().spareBytes(versions.path())
                            > base.content().streamBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletableFuture<Boolean> download(DeployMessages.Want base) {
        Content content = base.content();
        return transfers
                .requestAndAwait(
                        base.supplyName(),
                        Optional.of(content.digest()),
                        header -> DeployedVersions.isSupplyHeaderFor(header, base.name(), content),
                        () -> {
                            LOG.info(
                                    "downloading version {} of {} as the base of a patch",
                                    VersionId.abbreviate(content.version()),
                                    base.name());
                            root.requestContent(base);
                            return CompletableFuture.completedStage(true);
                        })
                .thenApply(_ -> true)
                .completeOnTimeout(false, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns LACKING or RECEIVING for a version that this node has requested as a base; otherwise empty. */
    public Optional<SupplyPlan.Demand> demand(DeployMessages.Want want) {
        return transfers
                .hasStarted(want.supplyName())
                .map(hasStarted -> new SupplyPlan.Demand(
                        hasStarted ? SupplyPlan.Need.RECEIVING : SupplyPlan.Need.LACKING, List.of()));
    }
}
