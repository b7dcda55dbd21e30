package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.net.link.pacing.Alarm;
import org.jspecify.annotations.Nullable;

/**
 * Reports the statistics of one transfer to its listener, and the readable bytes of its content to its
 * {@link ContentSink}. It outlives the runs, so that a restart repeats no result. Used on the transfer's event loop, except where noted.
 */
final class ProgressPublisher {
    private final TransferActor actor;
    private final TransferActor.Wiring wiring;
    private final TransferMeter meter;
    private final VerifiedFile verifiedFile;
    private final Alarm snapshotAlarm;
    /** Whether clients read the content while it arrives from other members. */
    private final boolean feedsSink;

    private long readableBytes;
    private boolean receiving;
    private @Nullable MemberState unreportedState;
    private volatile TransferSnapshot lastSnapshot;

    /** The final state that the listener has received; null until then. */
    private @Nullable MemberState result;

    private boolean isDigestPublished;

    ProgressPublisher(TransferActor actor) {
        this.actor = actor;
        this.wiring = actor.wiring;
        this.meter = actor.meter;
        this.verifiedFile = actor.file.verifyingView(actor.pages::digestOf);
        this.snapshotAlarm = actor.newAlarm(this::trimCacheAndPublish);
        this.feedsSink = !actor.file.isAtSource() && !wiring.listener().sink().equals(ContentSink.NONE);
        this.lastSnapshot = snapshot();
    }

    /** Notifies the sink if the stored prefix of the content has grown. */
    void publishReadable() {
        TransferCore core = actor.run().core;
        if (feedsSink && core.storedPrefixBytes() > readableBytes) {
            readableBytes = core.storedPrefixBytes();
            wiring.listener().sink().onReadable(verifiedFile, readableBytes);
        }
    }

    /** Notifies the sink that the copy is complete. Called on a disk thread. */
    void publishComplete() throws StoreException {
        wiring.listener().sink().onComplete(verifiedFile, false);
    }

    /** Schedules a snapshot to be published within {@link BulkSettings#SNAPSHOT_INTERVAL}. */
    void publishSoon() {
        snapshotAlarm.fireBy(wiring.nanoClock().getAsLong() + BulkSettings.SNAPSHOT_INTERVAL.toNanos());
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
        report(state);
    }

    /** Passes a state to the listener, unless the result is final. Only a source can still fail after a success. */
    void report(MemberState state) {
        if (result == null
                || (actor.file.isAtSource()
                        && result instanceof MemberState.Verified
                        && state instanceof MemberState.Failed)) {
            wiring.listener().stateChanged(state);
            result = state.isFinal() ? state : null;
        }
    }

    /** Calls {@link TransferListener#contentDigestKnown}, unless an earlier run has done so. */
    void publishDigest(byte[] digest) {
        if (!isDigestPublished) {
            wiring.listener().contentDigestKnown(actor.header(), digest);
            isDigestPublished = true;
        }
    }

    boolean isDigestPublished() {
        return isDigestPublished;
    }

    private void trimCacheAndPublish() {
        actor.run().memory.cache.trim();
        publishSnapshot();
        MemberState state = unreportedState;
        unreportedState = null;
        if (state != null) {
            report(state);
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
                wiring.nanoClock().getAsLong(), last.fileBytes(), last.growing(), last.stats(), last.links());
    }

    TransferSnapshot snapshot() {
        TransferRun run = actor.run();
        TransferCore core = run.core;
        return meter.snapshot(
                wiring.nanoClock().getAsLong(),
                actor.file.pipedBytes().orElseGet(core::knownBytes),
                core.isLengthUnknown(),
                core.stats(),
                run.links.all().size());
    }

    void cancelScheduledSnapshot() {
        snapshotAlarm.cancel();
    }
}
