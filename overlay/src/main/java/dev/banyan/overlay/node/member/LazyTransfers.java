package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.group.TransferFeature;
import dev.banyan.overlay.group.core.TransferActions;
import dev.banyan.overlay.net.link.OfferedLink;

/** Starts the transfers of a session when its group first has work for them. On the group's event loop. */
final class LazyTransfers implements TransferFeature {
    private final Lazy<SessionTransfers> session;
    private volatile boolean knowsOffers;

    LazyTransfers(Lazy<SessionTransfers> session) {
        this.session = session;
        session.whenStarted(started -> started.transfers().offersKnown(knowsOffers));
    }

    private TransferFeature transfers() {
        return session.get().transfers();
    }

    private boolean hasStarted() {
        return session.ifStarted().isPresent();
    }

    @Override
    public void offersKnown(boolean known) {
        knowsOffers = known;
        if (hasStarted()) {
            transfers().offersKnown(known);
        }
    }

    @Override
    public TransferMessage traced(TransferMessage message) {
        return hasStarted() ? transfers().traced(message) : message;
    }

    @Override
    public void close(String peerReason, String localReason, boolean keepPartial, Runnable done) {
        if (hasStarted()) {
            transfers().close(peerReason, localReason, keepPartial, done);
        } else {
            // Transfers start only on this event loop, so no transfer is running yet.
            session.whenStarted(late -> late.transfers().close(peerReason, localReason, keepPartial, () -> {}));
            done.run();
        }
    }

    @Override
    public void offered(OfferedLink offered, String transferId) {
        transfers().offered(offered, transferId);
    }

    @Override
    public void announced(TransferHeader header) {
        transfers().announced(header);
    }

    @Override
    public TransferActions actions() {
        return transfers().actions();
    }
}
