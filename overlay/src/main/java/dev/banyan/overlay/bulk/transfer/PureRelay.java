package dev.banyan.overlay.bulk.transfer;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What is left of a receiver whose file is lost: it passes chunks on from the memory of its window, so that its subtree
 * still gets the file through it. It wants exactly what those lack that take it as upstream, keeps each chunk until all
 * of them were sent it, and so is as slow as the slowest of them.
 */
final class PureRelay {
    private final TransferState state;
    private boolean wanted;

    PureRelay(TransferState state) {
        this.state = state;
    }

    /** Begins: the stored chunks are lost, everybody is told. */
    void begin() {
        BitSet lacking = state.chunks.lacking();
        state.pureRelay = true;
        state.chunks.fileLost();
        state.refetch.clear();
        state.emit(new TransferEffect.AbandonFile());
        for (BulkPeer link : state.links.values()) {
            link.news.clear();
            link.wanted.clear();
            link.wanted.or(lacking);
            link.downstream.retain(state.chunks.verified());
            state.send(link, new BulkFrame.PureRelay());
        }
        wantWhatIsNeeded();
    }

    /** Follows what the receivers need and forgets what none of them needs any longer. */
    void update() {
        if (state.pureRelay) {
            forgetRelayed();
            wantWhatIsNeeded();
            wantLinks();
        }
    }

    private void wantWhatIsNeeded() {
        state.chunks.want(state.neededByReceivers(null));
        state.links.values().stream().filter(state::isUpstream).forEach(this::tell);
    }

    /** Tells an upstream only what has changed: a whole have-map would make it send again what is on its way. */
    private void tell(BulkPeer upstream) {
        BitSet wanted = state.wantedFrom(upstream);
        BitSet less = (BitSet) upstream.wanted.clone();
        less.andNot(state.chunks.inHand());
        less.andNot(wanted);
        BitSet more = (BitSet) wanted.clone();
        more.andNot(upstream.wanted);
        upstream.wanted.clear();
        upstream.wanted.or(wanted);
        upstream.news.andNot(more);
        upstream.news.or(less);
        ask(upstream, more);
    }

    /** Asks for those that the upstream is to push and nobody was asked for yet. */
    private void ask(BulkPeer upstream, BitSet chunks) {
        List<Integer> asked = new ArrayList<>();
        for (int index = chunks.nextSetBit(0); index >= 0; index = chunks.nextSetBit(index + 1)) {
            boolean pulled = state.chunks.asked().containsKey(index) || state.refetch.containsKey(index);
            if (!pulled && state.upstreams[state.stripeOf(index)] == upstream) {
                asked.add(index);
            }
            if (asked.size() == TransferSettings.REQUEST_WINDOW_MAX) {
                state.send(upstream, new BulkFrame.Request(asked));
                asked.clear();
            }
        }
        if (!asked.isEmpty()) {
            state.send(upstream, new BulkFrame.Request(asked));
        }
    }

    /** As soon as anybody takes from this node what it does not have: it may have needed no links so far, or none any more. */
    private void wantLinks() {
        boolean wasWanted = wanted;
        wanted = state.chunks.lacksAny();
        if (wanted && !wasWanted) {
            state.emit(new TransferEffect.LinksWanted());
        }
    }

    private void forgetRelayed() {
        BitSet held = state.chunks.verified();
        List<Integer> relayed = new ArrayList<>();
        for (int index = held.nextSetBit(0); index >= 0; index = held.nextSetBit(index + 1)) {
            if (!state.isOwed(index)) {
                relayed.add(index);
            }
        }
        for (int index : relayed) {
            state.chunks.forgotten(index);
            state.emit(new TransferEffect.Forget(index));
        }
    }
}
