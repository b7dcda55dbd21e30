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
    private final TreeMap<String, BitSet> copies = new TreeMap<>();
    /** This node's running downloads, by key. */
    private final TreeMap<String, TransferHeader> downloads = new TreeMap<>();

    private final TreeSet<String> cached = new TreeSet<>();
    /** The pending client requests, by cache key. */
    private final TreeMap<String, FetchRequest> waiting = new TreeMap<>();

    SimFetches(SimShell shell, SimOrigin origin, SimTransfers transfers) {
        this.shell = shell;
        this.origin = origin;
        this.transfers = transfers;
        this.core = new FetchCore(shell.id);
    }

    /** Whether all of the content is in this node's cache. */
    public boolean hasServed(String key) {
        return cached.contains(key);
    }

    /** Whether this node is currently downloading the content from the origin. */
    public boolean isFetching(String key) {
        return downloads.containsKey(key) && !cached.contains(key);
    }

    /** Handles a client's request for content. If {@code preloads} is set, the content is also sent to all members. */
    void want(String key, boolean preloads) {
        FetchRequest.Mode mode = preloads ? FetchRequest.Mode.PRELOAD : FetchRequest.Mode.DOWNLOAD;
        request(new FetchRequest(key, origin.contentBytes(), "origin", mode));
    }

    private void request(FetchRequest request) {
        if (!cached.contains(request.key())
                && core.rejection(shell.now(), request).isEmpty()) {
            waiting.put(request.key(), request);
            apply(core.request(shell.now(), request));
        }
    }

    /** Returns the mutable set of the chunks that the node has, to which the receiving {@link SimTransfer} adds. */
    BitSet copy(String key) {
        return copies.computeIfAbsent(key, content -> new BitSet());
    }

    void lookUp(String key) {
        shell.after(0, () -> apply(core.lookedUp(key, cached.contains(key))));
    }

    void fetch(CoordinatorEffect.FetchOrigin effect) {
        if (effect.probeBytes() == 0) {
            apply(core.granted(effect.key(), effect.grant()));
        } else if (core.mayDownload(effect.key()) && origin.probe(shell.id, effect.probeBytes())) {
            shell.after(
                    origin.nanosFor(shell.id, effect.probeBytes()),
                    () -> transfers.tell(
                            (coordinator, now) -> coordinator.takeOver(now, effect.key(), effect.grant())));
        }
    }

    void started(TransferHeader header) {
        apply(core.started(header, true));
    }

    void refused(TransferId id, String reason) {
        downloads.values().stream()
                .filter(header ->
                        header.id().equals(id) && transfers.transfer(id).isEmpty())
                .findFirst()
                .ifPresent(header -> apply(core.downloadRefused(header, reason)));
    }

    /** Called when all of the content has arrived, from other members or from the origin. */
    void completed(TransferHeader header) {
        String key = FetchCore.keyOf(header);
        cached.add(key);
        FetchRequest request = waiting.remove(key);
        apply(core.completed(key));
        apply(core.stateChanged(header, new MemberState.Verified()));
        if (request != null
                && request.mode() == FetchRequest.Mode.PRELOAD
                && !header.source().equals(shell.id)) {
            serve(new OriginFetch(key, header.kind().leaseEpoch() + 1, true));
        }
    }

    private void serve(OriginFetch fetch) {
        TransferHeader header = header(fetch);
        shell.after(0, () -> {
            announce(header);
            transfers.transfer(header.id()).ifPresent(transfer -> transfer.grown(header.chunkCount()));
            transfers.tell((coordinator, now) -> coordinator.fetched(now, fetch.key()));
        });
    }

    void ended(TransferHeader header, CoordinatorEffect.End end) {
        apply(core.ended(shell.now(), header, end));
        apply(core.closed(header));
    }

    private void apply(List<FetchEffect> effects) {
        EffectRunner runner = new EffectRunner();
        effects.forEach(effect -> effect.accept(runner));
        // Defer the calls to the transfer coordinator, which is not reentrant and may have triggered this method.
        runner.calls.forEach(call -> shell.after(0, () -> transfers.tell(call)));
    }

    private TransferHeader header(OriginFetch fetch) {
        return new TransferHeader(
                transfers.takeId(),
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
        transfers.tell((coordinator, now) -> coordinator.send(now, header, 0, Optional.empty()));
    }

    /** Downloads the first missing chunk, unless the {@link FetchCore} has stopped the download. */
    private void downloadNext(TransferHeader header) {
        String key = FetchCore.keyOf(header);
        Optional<SimTransfer> transfer = transfers.transfer(header.id());
        if (!header.equals(downloads.get(key)) || transfer.isEmpty()) {
            return;
        }
        int index = copy(key).nextClearBit(0);
        transfer.get().grown(index);
        if (index == header.chunkCount()) {
            completed(header);
            return;
        }
        int bytes = header.chunkLength(index);
        shell.after(origin.nanosFor(shell.id, bytes), () -> {
            if (header.equals(downloads.get(key)) && origin.send(key, shell.id, bytes)) {
                copy(key).set(index);
                apply(core.downloadAlive(header, header.chunkOffset(index) + bytes));
            }
            downloadNext(header);
        });
    }

    private final class EffectRunner implements FetchEffect.Visitor {
        final List<TransferCoordinator.Call> calls = new ArrayList<>();

        @Override
        public void tellCoordinator(FetchEffect.TellCoordinator effect) {
            calls.add(effect.call());
        }

        @Override
        public void startDownload(FetchEffect.StartDownload effect) {
            TransferHeader header = header(new OriginFetch(effect.key(), effect.grant(), effect.preloads()));
            downloads.put(effect.key(), header);
            origin.downloadStarted();
            shell.after(0, () -> {
                if (core.isDownload(header)) {
                    announce(header);
                    downloadNext(header);
                }
            });
        }

        @Override
        public void stopDownload(FetchEffect.StopDownload effect) {
            downloads.remove(effect.key());
        }

        @Override
        public void serveCached(FetchEffect.ServeCached effect) {
            if (cached.contains(effect.key())) {
                serve(new OriginFetch(effect.key(), effect.grant()));
            }
        }

        @Override
        public void fail(FetchEffect.Fail effect) {
            FetchRequest request = waiting.remove(effect.key());
            if (request != null && effect.fallback() == Fallback.REJOIN) {
                shell.after(0, () -> request(request));
            }
        }

        /** Does nothing, because a simulated download holds no resources. */
        @Override
        public void forget(FetchEffect.Forget effect) {}

        @Override
        public void wake(FetchEffect.Wake effect) {
            shell.after(effect.delayNanos(), () -> apply(core.tick(shell.now())));
        }
    }
}
