package dev.banyan.overlay.engine.bulk.transfer;

import dev.banyan.tree.protocol.LinkRole;

/**
 * Closes the links of a transfer that are no longer needed. Once this node has the whole file, it sends all neighbours its
 * have-map. They cannot infer completion from this node's earlier reports of new chunks, because a chunk is not reported to the
 * peer that sent it.
 *
 * <p>When both ends of a link have the whole file, this node closes the link if the peer has the role {@code PARENT}. The peer has
 * that role on every link that this node opened, and can also have that role as this node's parent in the group's tree.
 * Other links are left for the peer to close: the peer opened them, and would reconnect if this node closed them.
 */
final class CompletedLinkCloser {
    private final TransferState state;
    private boolean haveMapsSent;

    CompletedLinkCloser(TransferState state) {
        this.state = state;
    }

    void update() {
        if (!state.isComplete()) {
            return;
        }
        if (!haveMapsSent) {
            haveMapsSent = true;
            state.links.values().forEach(state::sendHaveMap);
        }
        for (BulkPeer link : state.links.values()) {
            if (link.peerIsComplete && link.role == LinkRole.PARENT && !link.linkDoneEmitted) {
                link.linkDoneEmitted = true;
                state.emit(new TransferEffect.LinkDone(link.number));
            }
        }
    }
}
