package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.transfer.Bitmap;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.bulk.transfer.CoreInspection;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * One file transfer at one node. Runs the real {@link TransferCore} over simulated bulk links, and tracks which chunks
 * are in memory and which are in the file.
 */
public final class SimTransfer implements SimLinks.Owner {
    private static final class BulkLink {
        final long link;
        /** The core's id for the link; {@link #link} is the simulated network's. */
        final int number;

        final NodeId peer;
        long bufferedBytes;
        final List<Integer> unsentChunks = new ArrayList<>();

        BulkLink(long link, int number, NodeId peer) {
            this.link = link;
            this.number = number;
            this.peer = peer;
        }
    }

    /** The digest of every file, since simulated files have no content. */
    private static final String DIGEST = "0".repeat(64);

    /**
     * The longest time for which frames that report a peer's state ({@link #isGossip}) are collected before the core
     * acts on them. Members that request chunks from each other exchange hundreds of these frames a second. Letting the
     * core decide what to send and request after each frame would dominate the cost of a simulation.
     */
    private static final long GOSSIP_DELAY_NANOS = 20_000_000;

    private static final long NOT_COMPUTED = Long.MIN_VALUE;

    private final SimShell shell;
    private final SimLinks simLinks;
    private final SimDisk disk;
    /**
     * The data of this file that was on disk before the transfer. If the file is downloaded from an origin,
     * this is the node's cached copy, and chunks are added to it as they are stored.
     */
    private final SimDisk.Leftover existingData;

    private final RandomGenerator random;
    private final TransferCore core;
    private boolean batchOpen;
    private long wakeNanos = NOT_COMPUTED;
    private final CoreInspection inspection;
    private final boolean isSource;
    private final long lowWaterBytes;
    private final SimTransfers transfers;
    private final EffectRunner runner = new EffectRunner();
    private final TreeMap<Long, BulkLink> byLink = new TreeMap<>();
    private final TreeMap<Integer, BulkLink> byNumber = new TreeMap<>();
    private final TreeMap<Long, SimWire.Chunk> chunkByHandle = new TreeMap<>();
    private final BitSet inMemory = new BitSet();
    private final BitSet inFile = new BitSet();
    private long lastHandle;
    private int lastLinkNumber;
    private long finishedNanos = -1;
    /** At the source, the number of leading chunks that are available; it grows for a download or a pipe. */
    private int availableChunks;
    /** At the source, a requested page of chunk digests whose chunks are not all available yet; -1 if none. */
    private int awaitedPage = -1;
    /** Whether the disk has been checked for existing data. Until then, the core may send only {@code PureRelay}. */
    private boolean diskChecked;
    /** Whether a complete file exists at the destination, and its chunks compared so far match the incoming file. */
    private boolean comparing;
    /** Whether the node awaits all digest pages, in order to search an earlier version of the file for reusable chunks. */
    private boolean searching;

    private int pagesKept;

    SimTransfer(
            SimShell shell,
            SimLinks simLinks,
            SimDisk disk,
            SimDisk.Leftover existingData,
            RandomGenerator random,
            TransferCore core,
            boolean isSource,
            long lowWaterBytes,
            SimTransfers transfers) {
        this.shell = shell;
        this.simLinks = simLinks;
        this.disk = disk;
        this.existingData = existingData;
        this.availableChunks =
                core.header().kind().isCompleteAtStart() ? core.header().chunkCount() : 0;
        this.random = random;
        this.core = core;
        this.inspection = new CoreInspection(core);
        this.isSource = isSource;
        this.lowWaterBytes = lowWaterBytes;
        this.transfers = transfers;
    }

    /**
     * Starts the transfer. A recipient first looks for existing data on its disk.
     *
     * @param inlineContent whether the message that announced the transfer contained the whole file
     */
    void begin(boolean inlineContent) {
        if (isSource) {
            diskChecked = true;
            shell.after(0, () -> execute(core.tick(shell.now())));
        } else {
            shell.after(SimDisk.OPEN_NANOS, () -> opened(inlineContent));
        }
    }

    /** Continues once the recipient's file is open: tells the core which data the disk has, or may have. */
    private void opened(boolean inlineContent) {
        TransferHeader header = core.header();
        diskChecked = true;
        if (disk.keepsNothing()) {
            execute(core.storeFailed(shell.now(), "no receive directory"));
        } else if (inlineContent) {
            inFile.set(0, header.chunkCount());
            execute(core.recovered(shell.now(), Bitmap.all(header.chunkCount()), Bitmap.all(header.pageCount())));
        } else if (disk.earlierVersion().isPresent() && header.supportsDelta()) {
            searching = true;
            execute(core.holdBackChunks(shell.now(), Bitmap.all(header.chunkCount())));
            execute(core.requestPagesEarly(shell.now(), header.pageCount()));
            execute(core.recovered(shell.now(), Bitmap.none(header.chunkCount()), Bitmap.none(header.pageCount())));
        } else {
            comparing = existingData.finished();
            execute(core.holdBackChunks(
                    shell.now(),
                    comparing
                            ? Bitmap.all(header.chunkCount())
                            : Bitmap.of(header.chunkCount(), existingData.chunks())));
            execute(core.recovered(shell.now(), Bitmap.none(header.chunkCount()), Bitmap.none(header.pageCount())));
        }
    }

    /** The peers to which a bulk link is open. */
    public List<NodeId> linkedPeers() {
        return byLink.values().stream().map(bulk -> bulk.peer).toList();
    }

    /** Returns the core, for inspection. */
    public TransferCore core() {
        return core;
    }

    /** The chunks that this node has verified; for a node that relays the file without storing it, the chunks in memory. */
    public Bitmap verifiedChunks() {
        return inspection.verifiedChunks();
    }

    /** The virtual time at which the file was committed under its final name; -1 until then. */
    public long finishedNanos() {
        return finishedNanos;
    }

    /** The number of chunks stored in the file. At the source, this is always the file's total number of chunks. */
    public int storedChunks() {
        return isSource ? core.header().chunkCount() : inFile.cardinality();
    }

    /** Describes how the transfer's memory use exceeds its window; empty if it does not. */
    Optional<String> windowViolation() {
        if (inspection.unstoredBytes() > core.windowBytes()) {
            return Optional.of(core.header().id() + " has " + inspection.unstoredBytes() + " bytes not stored, window "
                    + core.windowBytes());
        }
        long held = 0;
        for (int i = inMemory.nextSetBit(0); i >= 0; i = inMemory.nextSetBit(i + 1)) {
            held += core.header().chunkLength(i);
        }
        return held > core.windowBytes()
                ? Optional.of(core.header().id() + " holds " + held + " bytes, window " + core.windowBytes())
                : Optional.empty();
    }

    private void execute(List<TransferEffect> effects) {
        wakeNanos = NOT_COMPUTED;
        for (TransferEffect effect : effects) {
            runner.run(effect);
        }
    }

    /**
     * Makes a call to the core, but defers the core's decision on what to send and request until the other calls of
     * this instant of virtual time have been made. A real node batches the calls of one iteration of its event loop in
     * the same way.
     */
    private void batch(TransferCore.Call call) {
        if (!batchOpen) {
            batchOpen = true;
            shell.after(0, () -> {
                batchOpen = false;
                execute(core.tick(shell.now()));
            });
        }
        execute(core.batch(shell.now(), call));
    }

    private static boolean isGossip(BulkFrame frame) {
        return frame instanceof BulkFrame.HaveList
                || frame instanceof BulkFrame.Status
                || frame instanceof BulkFrame.Decline;
    }

    /** Like {@link #batch}, but the decision waits for a non-gossip call, at most {@link #GOSSIP_DELAY_NANOS}. */
    private void batchGossip(TransferCore.Call call) {
        long dueNanos = Math.min(nextWakeNanos(), shell.now() + GOSSIP_DELAY_NANOS);
        execute(core.batch(shell.now(), call));
        wakeNanos = dueNanos;
    }

    long nextWakeNanos() {
        if (wakeNanos == NOT_COMPUTED) {
            wakeNanos = core.nextWakeNanos();
        }
        return wakeNanos;
    }

    void callCore(TransferCore.Call call) {
        execute(call.on(core, shell.now()));
    }

    /** Calls the transfer coordinator once the current event has been handled. */
    private void callCoordinator(TransferCoordinator.Call call) {
        shell.after(0, () -> transfers.callCoordinator(call));
    }

    void cancel(String reason) {
        execute(core.cancelled(shell.now(), reason));
    }

    void tick() {
        if (nextWakeNanos() <= shell.now()) {
            execute(core.tick(shell.now()));
        }
    }

    /** Registers a bulk link that has opened, replacing any other link to the same peer. */
    void opened(long link, NodeId peer, LinkRole role) {
        closeLinksTo(peer, "replaced");
        BulkLink bulk = new BulkLink(link, ++lastLinkNumber, peer);
        byLink.put(link, bulk);
        byNumber.put(bulk.number, bulk);
        simLinks.opened(link, this);
        transfers.linkOpened(core.header(), peer);
        execute(core.linkOpened(shell.now(), bulk.number, peer, role, transfers.isInOtherSite(core.header(), peer)));
    }

    boolean owns(long link) {
        return byLink.containsKey(link);
    }

    void closed(long link, boolean lost) {
        BulkLink bulk = byLink.remove(link);
        if (bulk != null) {
            simLinks.closed(link);
            byNumber.remove(bulk.number);
            execute(core.linkClosed(shell.now(), bulk.number));
            transfers.linkClosed(core.header(), bulk.peer, closeReason(lost));
        }
    }

    static TransferCoordinator.BulkLinkCloseReason closeReason(boolean lost) {
        return lost ? TransferCoordinator.BulkLinkCloseReason.LOST : TransferCoordinator.BulkLinkCloseReason.ORDERLY;
    }

    void closeLinksTo(NodeId peer, String reason) {
        for (BulkLink bulk : List.copyOf(byLink.values())) {
            if (bulk.peer.equals(peer)) {
                simLinks.close(bulk.link, reason);
                closed(bulk.link, false);
            }
        }
    }

    void received(long link, Object message) {
        BulkLink bulk = byLink.get(link);
        if (bulk == null) {
            return;
        }
        if (message instanceof SimWire.Control control && isGossip(control.frame())) {
            batchGossip((current, now) -> current.frameReceived(now, bulk.number, control.frame()));
        } else if (message instanceof SimWire.Control control) {
            execute(core.frameReceived(shell.now(), bulk.number, control.frame()));
        } else if (message instanceof SimWire.Page page) {
            execute(core.pageReceived(shell.now(), bulk.number, page.page(), page.bytes(), ++lastHandle));
        } else if (message instanceof SimWire.Chunk chunk) {
            transfers.chunkReceived(bulk.peer, chunk.bytes());
            chunkByHandle.put(++lastHandle, chunk);
            execute(core.chunkReceived(shell.now(), bulk.number, chunk.index(), chunk.bytes(), lastHandle));
        }
    }

    /** At the source, reports that the first {@code chunks} chunks have been downloaded or read from the pipe. */
    void chunksAvailable(int chunks) {
        availableChunks = chunks;
        makePageIfReady();
    }

    /** At the source, reports the end of the piped input and its total length. */
    void inputEnded(long fileBytes) {
        execute(core.streamEnded(shell.now(), BulkFrame.End.of(fileBytes, DIGEST)));
    }

    /** At the source, reports that reading the file's content has failed. */
    void inputFailed(String reason) {
        execute(core.sourceFailed(shell.now(), reason));
    }

    private void makePageIfReady() {
        int page = awaitedPage;
        TransferHeader header = core.header();
        if (page >= 0
                && page < header.pageCount()
                && header.firstChunkOfPage(page) + header.chunkCountOfPage(page) <= availableChunks) {
            awaitedPage = -1;
            long bytes = (long) header.chunkCountOfPage(page) * header.chunkBytes();
            shell.after(disk.queueDigest(shell.now(), bytes), () -> execute(core.pageReady(shell.now(), page)));
        }
    }

    /** Reports the link's waiting chunks as sent, because its send buffer has drained to {@link #lowWaterBytes}. */
    void drained(long link, long unsentBytes) {
        BulkLink bulk = byLink.get(link);
        if (bulk != null) {
            bulk.bufferedBytes = unsentBytes;
            List<Integer> sent = List.copyOf(bulk.unsentChunks);
            bulk.unsentChunks.clear();
            sent.forEach(index -> execute(core.sendDone(shell.now(), bulk.number, index)));
        }
    }

    @Override
    public void rttChanged(long link, long nanos) {
        // Transfers do not use round-trip times.
    }

    @Override
    public void suspected(long link, boolean suspected) {
        BulkLink bulk = byLink.get(link);
        if (bulk != null) {
            execute(core.linkSuspected(shell.now(), bulk.number, suspected));
        }
    }

    @Override
    public void timedOut(long link) {
        closed(link, true);
    }

    private void send(int number, Object message, int bytes) {
        BulkLink bulk = byNumber.get(number);
        if (bulk != null) {
            bulk.bufferedBytes += bytes;
            simLinks.send(bulk.link, message, bytes);
        }
    }

    private final class EffectRunner {
        void run(TransferEffect effect) {
            switch (effect) {
                case TransferEffect.SendChunk send -> sendChunk(send);
                case TransferEffect.Verify verify -> verify(verify);
                case TransferEffect.SendFrame send -> sendFrame(send);
                case TransferEffect.Forget forget -> inMemory.clear(forget.index());
                case TransferEffect.Progressed progressed ->
                    shell.after(0, () -> transfers.localStateChanged(core.header(), progressed.state()));
                case TransferEffect.Drop drop -> chunkByHandle.remove(drop.handle());
                case TransferEffect.SendPage send -> sendPage(send);
                case TransferEffect.KeepPage keep -> keepPage(keep);
                case TransferEffect.MakePage make -> {
                    awaitedPage = make.page();
                    makePageIfReady();
                }
                case TransferEffect.CheckPath check -> checkPath(check);
                case TransferEffect.Measured measured ->
                    callCoordinator((coordinator, now) ->
                            coordinator.ratesMeasured(now, core.header().id(), measured.rate(), false));
                case TransferEffect.SlotWanted wanted ->
                    callCoordinator((coordinator, now) ->
                            coordinator.slotWanted(now, core.header().id(), wanted.request()));
                case TransferEffect.LinksWanted _ ->
                    callCoordinator((coordinator, now) ->
                            coordinator.bulkLinksWanted(now, core.header().id()));
                case TransferEffect.PullPeersWanted _ ->
                    callCoordinator((coordinator, now) ->
                            coordinator.pullPeersWanted(now, core.header().id()));
                case TransferEffect.ParallelLinksWanted _ ->
                    throw new IllegalStateException("no simulated link reports packet loss");
                case TransferEffect.LinkDone done -> linkDone(done);
                case TransferEffect.CloseLink close -> closeLink(close);
                case TransferEffect.StreamEnds _ ->
                    callCoordinator((coordinator, now) ->
                            coordinator.pipedInputEnded(now, core.header().id()));
                case TransferEffect.Finish _ -> finish();
                case TransferEffect.AbandonFile _ -> inFile.clear();
            }
        }

        private void sendFrame(TransferEffect.SendFrame effect) {
            if (!diskChecked && !(effect.frame() instanceof BulkFrame.PureRelay)) {
                throw new IllegalStateException(
                        shell.id + " sends " + effect.frame() + " before it has loaded its state of " + core.header());
            }
            int bytes = SimWire.FRAME_HEADER_BYTES + shell.sizes.bulk(effect.frame());
            send(effect.link(), new SimWire.Control(effect.frame()), bytes);
        }

        private void sendPage(TransferEffect.SendPage effect) {
            int bytes = core.header().pageBytes(effect.page());
            int bytesWithChecksums = bytes + core.header().pageChecksumBytes(effect.page());
            send(
                    effect.link(),
                    new SimWire.Page(effect.page(), bytes),
                    SimWire.FRAME_HEADER_BYTES + shell.sizes.page(bytesWithChecksums));
        }

        private void sendChunk(TransferEffect.SendChunk effect) {
            int index = effect.index();
            BulkLink bulk = byNumber.get(effect.link());
            if (bulk == null) {
                return;
            }
            if (!isSource && !inMemory.get(index) && !inFile.get(index)) {
                shell.after(0, () -> execute(core.sendFailed(shell.now(), effect.link(), index, "the file is gone")));
                return;
            }
            int bytes = core.header().chunkLength(index);
            boolean corrupt = disk.corruptChance() > 0 && random.nextDouble() < disk.corruptChance();
            int wireBytes = SimWire.FRAME_HEADER_BYTES + shell.sizes.chunk(bytes);
            send(effect.link(), new SimWire.Chunk(index, bytes, corrupt), wireBytes);
            if (bulk.bufferedBytes > lowWaterBytes) {
                bulk.unsentChunks.add(index);
            } else {
                shell.after(0, () -> batch((current, now) -> current.sendDone(now, effect.link(), index)));
            }
        }

        private void verify(TransferEffect.Verify effect) {
            SimWire.Chunk chunk = chunkByHandle.remove(effect.handle());
            int index = effect.index();
            if (chunk == null || inMemory.get(index) || inFile.get(index)) {
                throw new IllegalStateException("chunk " + index + " is verified twice");
            }
            inMemory.set(index);
            shell.after(disk.queueDigest(shell.now(), chunk.bytes()), () -> {
                if (chunk.corrupt()) {
                    inMemory.clear(index);
                    execute(core.chunkRejected(shell.now(), index));
                } else {
                    batch((current, now) -> current.chunkVerified(now, index));
                    if (effect.store()) {
                        store(index, chunk.bytes());
                    }
                }
            });
        }

        private void store(int index, int bytes) {
            shell.after(disk.queueWrite(shell.now(), bytes), () -> {
                if (!disk.tryAllocate(bytes)) {
                    execute(core.storeFailed(shell.now(), "No space left on device"));
                    return;
                }
                if (!(core.memberState() instanceof MemberState.Failed)) {
                    inMemory.clear(index);
                    inFile.set(index);
                    addToCachedCopy(index);
                }
                batch((current, now) -> current.chunkStored(now, index));
            });
        }

        /** Adds a chunk of content from the origin to the node's cached copy, which outlives the transfer. */
        private void addToCachedCopy(int index) {
            if (core.header().kind().cacheKey().isPresent()) {
                existingData.chunks().set(index);
            }
        }

        private void keepPage(TransferEffect.KeepPage effect) {
            pagesKept++;
            if (searching && pagesKept == core.header().pageCount()) {
                searching = false;
                shell.after(disk.queueCompare(shell.now(), core.header().fileBytes()), this::earlierVersionSearched);
            }
            int first = core.header().firstChunkOfPage(effect.page());
            int chunks = core.header().chunkCountOfPage(effect.page());
            BitSet found = (BitSet) existingData.chunks().clone();
            found.clear(0, first);
            found.clear(first + chunks, Math.max(first + chunks, found.length()));
            if (!isSource && (comparing || !found.isEmpty())) {
                long bytes = (long) chunks * core.header().chunkBytes();
                shell.after(disk.queueCompare(shell.now(), bytes), () -> reportFoundChunks(found, chunks));
            }
        }

        private void earlierVersionSearched() {
            reportFoundChunks(disk.earlierVersion().orElseThrow(), core.header().chunkCount());
            execute(core.holdBackChunks(shell.now(), Bitmap.none(core.header().chunkCount())));
        }

        /**
         * Reports the chunks found on disk to the core, even those that have meanwhile arrived from a peer. Stops
         * comparing with the existing file unless all {@code comparedCount} chunks matched.
         */
        private void reportFoundChunks(BitSet chunks, int comparedCount) {
            if (!(core.memberState() instanceof MemberState.Failed)) {
                chunks.stream().filter(core::lacks).forEach(inFile::set);
            }
            execute(core.chunksFound(shell.now(), Bitmap.of(core.header().chunkCount(), chunks)));
            if (comparing && chunks.cardinality() < comparedCount) {
                comparing = false;
                execute(core.holdBackChunks(
                        shell.now(), Bitmap.none(core.header().chunkCount())));
            }
        }

        private void finish() {
            if (inFile.cardinality() != core.header().chunkCount()) {
                throw new IllegalStateException("the file is finished with " + inFile.cardinality() + " of "
                        + core.header().chunkCount() + " chunks");
            }
            shell.after(SimDisk.FINISH_NANOS, () -> {
                finishedNanos = shell.now();
                execute(core.finished(shell.now()));
            });
        }

        private void closeLink(TransferEffect.CloseLink effect) {
            BulkLink bulk = byNumber.remove(effect.link());
            if (bulk != null) {
                byLink.remove(bulk.link);
                simLinks.close(bulk.link, effect.reason());
                TransferCoordinator.BulkLinkCloseReason closeReason =
                        effect.cause().isPeersFault()
                                ? TransferCoordinator.BulkLinkCloseReason.PEER_AT_FAULT
                                : TransferCoordinator.BulkLinkCloseReason.ORDERLY;
                shell.after(0, () -> transfers.linkClosed(core.header(), bulk.peer, closeReason));
            }
        }

        private void linkDone(TransferEffect.LinkDone effect) {
            BulkLink bulk = byNumber.get(effect.link());
            if (bulk != null) {
                callCoordinator((coordinator, now) ->
                        coordinator.bulkLinkDone(now, core.header().id(), bulk.peer));
            }
        }

        private void checkPath(TransferEffect.CheckPath effect) {
            // The core asks whether the link's unsent chunks are waiting for the network. A link without a rate limit
            // drains instantly, so any chunk that is still unsent after 1 ns must be waiting for the rate limit.
            shell.after(1, () -> {
                BulkLink bulk = byNumber.get(effect.link());
                if (bulk != null && !bulk.unsentChunks.isEmpty()) {
                    batch((current, now) -> current.pathLimited(now, effect.link(), false));
                }
            });
        }
    }
}
