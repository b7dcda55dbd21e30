package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.transfers.OutgoingTransfer;
import dev.banyan.overlay.files.transfers.PatchHandler;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds bases (earlier versions) of content that this node is about to send, and has {@link PatchMaker} offer patches
 * from them. Any thread.
 */
record PatchOffers(Patches.Wiring wiring, BaseFinder baseFinder, PatchMaker maker) implements PatchHandler.Offers {
    private static final Logger LOG = LoggerFactory.getLogger(PatchOffers.class);

    @Override
    public boolean hasSent(String name) {
        return !baseFinder.findSent(name).isEmpty();
    }

    @Override
    public Optional<SourceContent> lastSent(String name) throws IOException {
        List<Base> sent = baseFinder.findSent(name);
        return sent.isEmpty()
                ? Optional.empty()
                : Optional.of(sent.getFirst().opener().open());
    }

    @Override
    public void offerForSend(OutgoingTransfer transfer, SourceContent content, long limitBitsPerSecond) {
        TransferHeader header = transfer.header();
        String name = header.fileName();
        fingerprint(header, content).ifPresent(targetId -> {
            List<Base> bases = new ArrayList<>(baseFinder.findSent(name));
            // Another node may have sent the last version, so keep a place among the bases for a received version.
            List<Base> received = otherReceivedVersions(name, targetId);
            bases.addAll(Math.min(bases.size(), Offer.BASES_MAX - 1), received);
            transfer.onRetention(() ->
                    wiring.resources().sentVersions.ifPresent(versions -> versions.retain(name, targetId, content)));
            offer(new NewVersion(header, name, targetId, Optional.of(content)), bases.stream(), limitBitsPerSecond)
                    .ifPresent(job -> {
                        var _ = job.patchChosen.thenRun(transfer::retain);
                    });
            retainIfSlow(transfer, ownSourceConditions(limitBitsPerSecond));
        });
    }

    /**
     * Keeps a copy as a future base if the transfer crosses sites or outlasts {@link PatchPolicy#retentionDelay}. The
     * copy is made during the transfer, because the file may be overwritten afterwards.
     */
    private void retainIfSlow(OutgoingTransfer transfer, PatchPolicy.Source sourceConditions) {
        TransferHeader header = transfer.header();
        Duration delay = PatchPolicy.retentionDelay(sourceConditions, header.fileBytes());
        GroupContext group = wiring.transfers().group();
        group.runOnLoop(() -> {
            if (delay.isZero() || crossesSites(header)) {
                transfer.retain();
            } else {
                group.runOnLoop(delay, () -> {
                    TransferProgress progress = transfer.progressNow();
                    if (!progress.done() && progress.verified() + progress.failed() < Math.max(1, progress.members())) {
                        transfer.retain();
                    }
                });
            }
        });
    }

    private boolean crossesSites(TransferHeader header) {
        Map<String, String> siteOf = wiring.sites().get();
        String own = siteOf.getOrDefault(header.source().name(), "");
        return siteOf.entrySet().stream()
                .anyMatch(member ->
                        !member.getValue().equals(own) && header.recipients().includes(member.getKey()));
    }

    private List<Base> otherReceivedVersions(String name, String targetId) {
        return baseFinder.findReceived(name).stream()
                .filter(base -> !base.id().equals(targetId))
                .toList();
    }

    @Override
    public void offerForSupply(TransferHeader header, SourceContent content, Path path) {
        fingerprint(header, content)
                .ifPresent(targetId -> offer(
                        new NewVersion(header, String.valueOf(path.getFileName()), targetId, Optional.of(content)),
                        BaseFinder.findAt(path).stream()
                                .filter(base -> !base.id().equals(targetId)),
                        0));
    }

    @Override
    public void offerForDownload(TransferHeader header, List<String> bases, long limitBitsPerSecond) {
        if (wiring.resources().mode != PatchMode.NEVER) {
            offer(
                    new NewVersion(header, "", header.kind().cacheKey().orElseThrow(), Optional.empty()),
                    bases.stream().limit(Offer.BASES_MAX).flatMap(key -> baseFinder.findCached(key).stream()),
                    limitBitsPerSecond);
        }
    }

    @Override
    public void withdraw(TransferId id) {
        wiring.transfers().group().runOnLoop(() -> maker.onTransferEnded(id));
    }

    /** Returns the content's {@link Base#fingerprint}; empty if the transfer gets no patches. */
    private Optional<String> fingerprint(TransferHeader header, SourceContent content) {
        if (wiring.resources().mode == PatchMode.NEVER
                || !header.isWorthReusing()
                || !header.kind().sendsChunks()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Base.fingerprint(content));
        } catch (StoreException e) {
            LOG.debug("cannot read {}; its transfer will report that", content.path(), e);
            return Optional.empty();
        }
    }

    /** The content to be sent. {@code target} identifies it: its fingerprint, or the cache key of a download. */
    private record NewVersion(TransferHeader header, String name, String target, Optional<SourceContent> content) {}

    private Optional<PatchMaker.Job> offer(NewVersion version, Stream<Base> candidates, long limitBitsPerSecond) {
        Map<String, Base> distinct = new LinkedHashMap<>();
        candidates.forEach(base -> distinct.putIfAbsent(base.id(), base));
        List<Base> bases = distinct.values().stream().limit(Offer.BASES_MAX).toList();
        // A download gets a job even without bases: members may later propose bases, and this node can then fetch
        // those from the members.
        if (bases.isEmpty() && !version.header().isOpen()) {
            return Optional.empty();
        }
        TransferHeader header = version.header();
        Offer offer = new Offer(
                header.id(),
                version.name(),
                version.target(),
                ownSourceConditions(limitBitsPerSecond),
                PatchMaker.choices(header, bases));
        PatchMaker.Job job = new PatchMaker.Job(header, offer, bases, version.content(), limitBitsPerSecond);
        if (version.content().isPresent()
                || baseFinder.findCached(version.target()).isPresent()) {
            job.targetAvailable.complete(null);
        }
        maker.begin(job);
        return Optional.of(job);
    }

    private PatchPolicy.Source ownSourceConditions(long transferLimit) {
        GroupHost host = wiring.transfers().group().host();
        long limit = LongStream.of(
                        transferLimit,
                        wiring.transfers().factory().sourceLimitBitsPerSecond(),
                        host.links().upLimitBitsPerSecond())
                .filter(rate -> rate > 0)
                .min()
                .orElse(0);
        return new PatchPolicy.Source(wiring.resources().mode == PatchMode.ALWAYS, host.isOnLoopback(), limit);
    }
}
