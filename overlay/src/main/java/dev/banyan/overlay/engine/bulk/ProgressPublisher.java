package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.net.link.pacing.Alarm;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the statistics of one transfer to its listener, and the readable bytes of its content to its
 * {@link ContentSink}. Used on the transfer's event loop, except where noted.
 */
final class ProgressPublisher {
    private final TransferRunner.Wiring wiring;
    private final TransferMeter meter;
    private final TransferCore core;
    private final BulkLinkPorts links;
    private final HotChunks chunkCache;
    private final LongSupplier knownBytes;
    private final VerifiedFile verifiedFile;
    private final Alarm snapshotAlarm;
    /** Whether clients read the content while it arrives from other members. */
    private final boolean feedsSink;

    private long readableBytes;
    private boolean receiving;
    private @Nullable MemberState unreportedState;
    private volatile TransferSnapshot lastSnapshot;

    ProgressPublisher(TransferParts parts, TransferCore core, BulkLinkPorts links, LongSupplier knownBytes) {
        this.wiring = parts.wiring();
        this.meter = parts.meter();
        this.core = core;
        this.links = links;
        this.chunkCache = parts.memory().cache;
        this.knownBytes = knownBytes;
        this.verifiedFile = parts.file().verifyingView(parts.pages()::digestOf);
        this.snapshotAlarm = new Alarm(wiring.loop(), wiring.nanoClock(), this::trimCacheAndPublish);
        this.feedsSink = !parts.file().isAtSource() && !wiring.listener().sink().equals(ContentSink.NONE);
        this.lastSnapshot = snapshot();
    }

    /** Notifies the sink if the stored prefix of the content has grown. */
    void publishReadable() {
        if (feedsSink && core.storedPrefixBytes() > readableBytes) {
            readableBytes = core.storedPrefixBytes();
            wiring.listener().sink().onReadable(verifiedFile, readableBytes);
        }
    }

    /** Notifies the sink that the copy is complete. Called on a disk thread. */
    void publishComplete() throws StoreException {
        wiring.listener().sink().onComplete(verifiedFile, false);
    }

    /** Schedules a snapshot to be published within {@link BulkSettings#snapshotInterval}. */
    void publishSoon() {
        snapshotAlarm.fireBy(wiring.nanoClock().getAsLong()
                + wiring.settings().snapshotInterval().toNanos());
    }

    /**
     * Reports this node's state. Progress within the {@code Receiving} state is reported only with the next snapshot,
     * because each report costs a run of the group's transfer coordinator.
     */
    void stateChanged(MemberState state) {
        boolean wasReceiving = receiving;
        receiving = state instanceof MemberState.Receiving;
        unreportedState = wasReceiving && receiving ? state : null;
        if (receiving && feedsSink) {
            wiring.listener().sink().onProgress();
        }
        if (unreportedState != null) {
            publishSoon();
            return;
        }
        if (state.isFinal()) {
            // Listeners read the final statistics when they see the final state.
            publishSnapshot();
        }
        wiring.listener().stateChanged(state);
    }

    private void trimCacheAndPublish() {
        chunkCache.trim();
        publishSnapshot();
        MemberState state = unreportedState;
        unreportedState = null;
        if (state != null) {
            wiring.listener().stateChanged(state);
        }
    }

    void publishSnapshot() {
        lastSnapshot = snapshot();
        wiring.listener().snapshot(lastSnapshot);
    }

    /** Returns the last published snapshot with the current byte counts. Any thread. */
    TransferSnapshot snapshotWithCurrentCounts() {
        TransferSnapshot last = lastSnapshot;
        return meter.snapshot(
                wiring.nanoClock().getAsLong(),
                last.state(),
                last.fileBytes(),
                last.growing(),
                last.stats(),
                last.links(),
                last.hotBytes());
    }

    TransferSnapshot snapshot() {
        return meter.snapshot(
                wiring.nanoClock().getAsLong(),
                core.memberState(),
                knownBytes.getAsLong(),
                core.isLengthUnknown(),
                core.stats(),
                links.count(),
                chunkCache.heldBytes());
    }

    void cancelScheduledSnapshot() {
        snapshotAlarm.cancel();
    }
}
