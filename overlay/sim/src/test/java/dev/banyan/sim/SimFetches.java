package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.fetch.core.Fallback;
import dev.banyan.overlay.files.fetch.core.FetchCore;
import dev.banyan.overlay.files.fetch.core.FetchEffect;
import dev.banyan.overlay.files.fetch.core.FetchRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Runs a node's {@link FetchCore}, and simulates its I/O: the downloads from the {@link SimOrigin} and the cache. */
public final class SimFetches {
    private static final int STRIPES = 4;

    private final SimShell shell;
    private final SimOrigin origin;
    private final SimTransfers transfers;
    private final FetchCore core;
    /** The chunks that this node has, by cache key. */
    private final TreeMap<String, BitSet> chunksByKey = new TreeMap<>();
    /** The downloads that this node has started and not stopped, by cache key. They may already be complete. */
    private final TreeMap<String, TransferHeader> downloads = new TreeMap<>();

    private final TreeSet<String> cached = new TreeSet<>();
    /** The pending client requests, by cache key. */
    private final TreeMap<String, FetchRequest> pendingRequests = new TreeMap<>();

    SimFetches(SimShell shell, SimOrigin origin, SimTransfers transfers) {
        this.shell = shell;
        this.origin = origin;
        this.transfers = transfers;
        this.core = new FetchCore(shell.id);
    }

    /** Whether all of the content is in this node's cache. */
    public boolean isCached(String key) {
        return cached.contains(key);
    }

    /** Whether this node is currently downloading the content from the origin. */
    public boolean isFetching(String key) {
        return downloads.containsKey(key) && !cached.contains(key);
    }

    /** Handles a client's request for content. If {@code preloads} is set, the content is also sent to all members. */
    void clientRequested(String key, boolean preloads) {
        FetchRequest.Mode mode = preloads ? FetchRequest.Mode.PRELOAD : FetchRequest.Mode.DOWNLOAD;
        request(new FetchRequest(key, origin.contentBytes(), "origin", mode));
    }

    private void request(FetchRequest request) {
        if (!cached.contains(request.key())
                && core.findRejection(shell.now(), request).isEmpty()) {
            pendingRequests.put(request.key(), request);
            apply(core.request(shell.now(), request));
        }
    }

    /** Returns the mutable set of the chunks that the node has, to which the receiving {@link SimTransfer} adds. */
    BitSet chunksOf(String key) {
        return chunksByKey.computeIfAbsent(key, _ -> new BitSet());
    }

    void searchCache(String key) {
        shell.after(0, () -> apply(core.onCacheLookup(key, cached.contains(key))));
    }

    void onLease(CoordinatorEffect.FetchOrigin effect) {
        if (effect.probeBytes() == 0) {
            apply(core.onLeaseGranted(effect.key(), effect.grant()));
        } else if (core.mayDownload(effect.key()) && origin.testSpeed(shell.id, effect.probeBytes())) {
            shell.after(
                    origin.downloadNanos(shell.id, effect.probeBytes()),
                    () -> transfers.callCoordinator(
                            (coordinator, now) -> coordinator.acceptLeaseOffer(now, effect.key(), effect.grant())));
        }
    }

    void onTransferStarted(TransferHeader header) {
        apply(core.onTransferStarted(header, true));
    }

    void onTransferRefused(TransferId id, String reason) {
        downloads.values().stream()
                .filter(header ->
                        header.id().equals(id) && transfers.transfer(id).isEmpty())
                .findFirst()
                .ifPresent(header -> apply(core.onDownloadRefused(header, reason)));
    }

    /**
     * Caches complete content. If a local client has requested a preload and another member has supplied the content,
     * also sends the content to all members.
     */
    void onContentComplete(TransferHeader header) {
        String key = FetchCore.keyOf(header);
        cached.add(key);
        FetchRequest request = pendingRequests.remove(key);
        apply(core.onContentVerified(key));
        apply(core.onMemberStateChanged(header, new MemberState.Verified()));
        if (request != null
                && request.mode() == FetchRequest.Mode.PRELOAD
                && !header.source().equals(shell.id)) {
            startTransferFromCache(new OriginFetch(key, header.kind().leaseEpoch() + 1, true));
        }
    }

    private void startTransferFromCache(OriginFetch fetch) {
        TransferHeader header = newHeader(fetch);
        shell.after(0, () -> {
            announce(header);
            transfers.transfer(header.id()).ifPresent(transfer -> transfer.chunksAvailable(header.chunkCount()));
            transfers.callCoordinator((coordinator, now) -> coordinator.downloadCompleted(now, fetch.key()));
        });
    }

    void onTransferEnded(TransferHeader header, CoordinatorEffect.End end) {
        apply(core.onTransferEnded(shell.now(), header, end));
        apply(core.onTransferClosed(header));
    }

    private void apply(List<FetchEffect> effects) {
        List<TransferCoordinator.Call> coordinatorCalls = new ArrayList<>();
        for (FetchEffect effect : effects) {
            switch (effect) {
                case FetchEffect.TellCoordinator tell -> coordinatorCalls.add(tell.call());
                case FetchEffect.StartDownload start -> startDownload(start);
                case FetchEffect.StopDownload stop -> downloads.remove(stop.key());
                case FetchEffect.ServeCached serve -> serveCached(serve);
                case FetchEffect.Fail fail -> onFetchFailed(fail);
                case FetchEffect.Forget _ -> {} // a simulated download holds no resources
                case FetchEffect.Wake wake -> shell.after(wake.delayNanos(), () -> apply(core.tick(shell.now())));
            }
        }
        // Defer the calls to the transfer coordinator, which is not reentrant and may have triggered this method.
        coordinatorCalls.forEach(call -> shell.after(0, () -> transfers.callCoordinator(call)));
    }

    private TransferHeader newHeader(OriginFetch fetch) {
        return new TransferHeader(
                transfers.allocateId(),
                shell.id,
                "content",
                origin.contentBytes(),
                FileMetadata.UNKNOWN,
                origin.chunkBytes(),
                STRIPES,
                RecipientSet.ALL,
                new TransferKind.Fetched(fetch));
    }

    private void announce(TransferHeader header) {
        transfers.callCoordinator((coordinator, now) -> coordinator.send(now, header, 0, Optional.empty()));
    }

    /** Downloads the missing chunks one by one, until the content is complete or the download is stopped. */
    private void downloadMissingChunks(TransferHeader header) {
        String key = FetchCore.keyOf(header);
        Optional<SimTransfer> transfer = transfers.transfer(header.id());
        if (!header.equals(downloads.get(key)) || transfer.isEmpty()) {
            return;
        }
        int index = chunksOf(key).nextClearBit(0);
        transfer.get().chunksAvailable(index);
        if (index == header.chunkCount()) {
            onContentComplete(header);
            return;
        }
        int bytes = header.chunkLength(index);
        shell.after(origin.downloadNanos(shell.id, bytes), () -> {
            if (header.equals(downloads.get(key)) && origin.send(key, shell.id, bytes)) {
                chunksOf(key).set(index);
                apply(core.onDownloadHeartbeat(header, header.chunkOffset(index) + bytes));
            }
            downloadMissingChunks(header);
        });
    }

    private void startDownload(FetchEffect.StartDownload effect) {
        TransferHeader header = newHeader(new OriginFetch(effect.key(), effect.leaseEpoch(), effect.preloads()));
        downloads.put(effect.key(), header);
        origin.downloadStarted();
        shell.after(0, () -> {
            if (core.isOwnDownload(header)) {
                announce(header);
                downloadMissingChunks(header);
            }
        });
    }

    private void serveCached(FetchEffect.ServeCached effect) {
        if (cached.contains(effect.key())) {
            startTransferFromCache(new OriginFetch(effect.key(), effect.leaseEpoch()));
        }
    }

    private void onFetchFailed(FetchEffect.Fail effect) {
        FetchRequest request = pendingRequests.remove(effect.key());
        if (request != null && effect.fallback() == Fallback.REJOIN) {
            shell.after(0, () -> request(request));
        }
    }
}
