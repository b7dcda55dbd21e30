package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.group.TransferFeature;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.overlay.net.link.OfferedLink;

/** Starts the {@link SessionTransfers} of a group session on first use. Called on the group's event loop. */
final class LazyTransfers implements TransferFeature {
    private final Lazy<SessionTransfers> sessionTransfers;
    private volatile boolean areOffersKnown;

    LazyTransfers(Lazy<SessionTransfers> sessionTransfers) {
        this.sessionTransfers = sessionTransfers;
        sessionTransfers.whenStarted(started -> started.transfers().setOffersKnown(areOffersKnown));
    }

    private TransferFeature getOrStart() {
        return sessionTransfers.get().transfers();
    }

    private boolean hasStarted() {
        return sessionTransfers.ifStarted().isPresent();
    }

    @Override
    public void setOffersKnown(boolean known) {
        areOffersKnown = known;
        if (hasStarted()) {
            getOrStart().setOffersKnown(known);
        }
    }

    @Override
    public TransferMessage withTraceContext(TransferMessage message) {
        return hasStarted() ? getOrStart().withTraceContext(message) : message;
    }

    @Override
    public void close(String peerReason, String localReason, boolean keepPartial, Runnable done) {
        if (hasStarted()) {
            getOrStart().close(peerReason, localReason, keepPartial, done);
        } else {
            // Transfers start only on this event loop, so none is running. Close the feature if it starts later.
            sessionTransfers.whenStarted(
                    started -> started.transfers().close(peerReason, localReason, keepPartial, () -> {}));
            done.run();
        }
    }

    @Override
    public void offered(OfferedLink offered, String transferId) {
        getOrStart().offered(offered, transferId);
    }

    @Override
    public void transferAnnounced(TransferHeader header) {
        getOrStart().transferAnnounced(header);
    }

    @Override
    public TransferActions actions() {
        return getOrStart().actions();
    }
}
