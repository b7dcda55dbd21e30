package dev.banyan.overlay.engine.bulk.transfer;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Lets a recipient that can no longer store the file continue to relay it from memory, so that its subtree still
 * receives the file. Such a pure relay wants exactly the chunks that its downstream peers lack. It keeps each chunk in
 * memory until the chunk has been sent to all of these peers, and therefore runs at the rate of the slowest peer.
 */
final class PureRelay {
    private final TransferState state;
    private boolean lacksChunks;

    PureRelay(TransferState state) {
        this.state = state;
    }

    /** Makes this node a pure relay: discards the stored chunks, and notifies all peers. */
    void begin() {
        BitSet lacking = state.chunks.lacking();
        state.pureRelay = true;
        state.chunks.discardStored();
        state.chunksToRetry.clear();
        state.emit(new TransferEffect.AbandonFile());
        for (BulkPeer link : state.links.values()) {
            link.unreported.clear();
            link.wantedFromPeer.clear();
            link.wantedFromPeer.or(lacking);
            link.downstream.retain(state.chunks.verified());
            state.send(link, new BulkFrame.PureRelay());
        }
        updateWantedChunks();
    }

    /**
     * Updates the wanted chunks from the needs of the downstream peers, and releases chunks that none of them needs.
     */
    void update() {
        if (state.pureRelay) {
            releaseUnneededChunks();
            updateWantedChunks();
            requestLinksIfNeeded();
        }
    }

    private void updateWantedChunks() {
        state.chunks.setWanted(state.neededByDownstreams(null));
        state.links.values().stream().filter(state::isUpstream).forEach(this::sendWantedChanges);
    }

    /**
     * Notifies an upstream of changes in the set of chunks that this node wants from it. Newly wanted chunks are
     * requested now. Chunks that are no longer wanted are queued for a {@link BulkFrame.Have}, which stops the upstream
     * from sending them. Sending the whole set ({@link BulkFrame.HaveMap}) would make the upstream resend the chunks
     * that are in flight.
     */
    private void sendWantedChanges(BulkPeer upstream) {
        BitSet wanted = state.wantedFrom(upstream);
        BitSet noLongerWanted = (BitSet) upstream.wantedFromPeer.clone();
        noLongerWanted.andNot(state.chunks.received());
        noLongerWanted.andNot(wanted);
        BitSet newlyWanted = (BitSet) wanted.clone();
        newlyWanted.andNot(upstream.wantedFromPeer);
        upstream.wantedFromPeer.clear();
        upstream.wantedFromPeer.or(wanted);
        upstream.unreported.andNot(newlyWanted);
        upstream.unreported.or(noLongerWanted);
        requestChunks(upstream, newlyWanted);
    }

    /** Requests those of the chunks that are in the upstream's stripes, and not yet requested or queued for a retry. */
    private void requestChunks(BulkPeer upstream, BitSet chunks) {
        List<Integer> batch = new ArrayList<>();
        for (int index = chunks.nextSetBit(0); index >= 0; index = chunks.nextSetBit(index + 1)) {
            boolean isRequested = state.chunks.requests().containsKey(index) || state.chunksToRetry.containsKey(index);
            if (!isRequested && state.upstreams[state.stripeOf(index)] == upstream) {
                batch.add(index);
            }
            if (batch.size() == TransferSettings.CHUNKS_PER_REQUEST_MAX) {
                state.send(upstream, new BulkFrame.Request(batch));
                batch.clear();
            }
        }
        if (!batch.isEmpty()) {
            state.send(upstream, new BulkFrame.Request(batch));
        }
    }

    /**
     * Emits a request to open links when this node begins to lack chunks for its downstream peers, because it may have
     * no link to an upstream: it may have closed those links, or never have needed any.
     */
    private void requestLinksIfNeeded() {
        boolean lackedChunks = lacksChunks;
        lacksChunks = state.chunks.lacksAny();
        if (lacksChunks && !lackedChunks) {
            state.emit(new TransferEffect.LinksWanted());
        }
    }

    private void releaseUnneededChunks() {
        BitSet held = state.chunks.verified();
        List<Integer> unneeded = new ArrayList<>();
        for (int index = held.nextSetBit(0); index >= 0; index = held.nextSetBit(index + 1)) {
            if (!state.isAwaitedByPeer(index)) {
                unneeded.add(index);
            }
        }
        for (int index : unneeded) {
            state.chunks.forget(index);
            state.emit(new TransferEffect.Forget(index));
        }
    }
}
