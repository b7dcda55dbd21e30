package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.pacing.Alarm;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link TransferActor} between two restarts: one {@link TransferCore}, its links, and the chunks in
 * memory. A run that is over ignores inputs, and releases the buffers that still reach it. Used on the transfer's event
 * loop, except where noted.
 */
final class TransferRun {
    /** Limits a write batch to 1/n of the window. Unwritten chunks occupy the window, and could stall a sender. */
    private static final int WRITE_BATCHES_PER_WINDOW = 16;

    /** The number of messages after which a batch ends although more are waiting; see {@link #limitBatch}. */
    private static final int BATCH_MESSAGES_MAX = 64;

    final TransferActor actor;
    final TransferCore core;
    final TransferParts parts;
    final ChunkMemory memory;
    final ChunkWrites writes;
    final ChunkIntake intake;
    final ChunkSender sender;
    final BulkLinkPorts links;
    final LocalRecovery recovery;
    final TransferEffectRunner effects;

    /** The inputs that effects have caused. They cannot wait in the mailbox, where later events would overtake them. */
    private final Deque<TransferCore.Call> nestedInputs = new ArrayDeque<>();

    private final Alarm tickAlarm;
    /** Null unless the transfer is a dry run. */
    private @Nullable DryRunReceiver dryRun;

    private boolean handling;
    private boolean batchOpen;
    private int batchMessages;
    private boolean over;

    /** @param patches empty after a restart; see {@link LocalRecovery#LocalRecovery} */
    TransferRun(TransferActor actor, TransferCore core, Optional<PatchSupplier> patches) {
        this.actor = actor;
        this.core = core;
        TransferActor.Wiring wiring = actor.wiring;
        tickAlarm = actor.newAlarm(() -> input(TransferCore::tick));
        memory = new ChunkMemory(wiring.hot(), core::isAwaitedByPeer);
        parts = new TransferParts(
                wiring, this, actor.file, actor.disk, actor.pages, memory, actor.meter, actor.checkpoint);
        writes = new ChunkWrites(
                core.header(),
                actor.file,
                actor.disk,
                memory,
                actor.pages,
                this::chunkStored,
                reason -> input((_, now) -> core.storeFailed(now, reason)),
                new ChunkWrites.BatchLimits(
                        Math.min(BulkSettings.WRITE_BATCH_BYTES, core.windowBytes() / WRITE_BATCHES_PER_WINDOW),
                        BulkSettings.WRITE_BATCH_DELAY_MAX.toNanos()),
                actor::newAlarm,
                wiring.nanoClock());
        intake = new ChunkIntake(parts, writes);
        sender = new ChunkSender(parts);
        links = new BulkLinkPorts(parts);
        recovery = new LocalRecovery(parts, patches);
        effects = new TransferEffectRunner(this);
    }

    /** Returns the core's header, which is replaced when piped input ends. */
    TransferHeader header() {
        return core.header();
    }

    boolean isOver() {
        return over;
    }

    /** Runs a task as a later message of the actor, unless this run is over by then. Any thread. */
    void later(Runnable task) {
        actor.tell(new TransferEvent.TaskDue(() -> {
            if (!over) {
                task.run();
            }
        }));
    }

    /** Passes an input to the core, and applies the effects. An exception fails the run once the caller has returned. */
    void input(TransferCore.Call call) {
        if (over) {
            return;
        }
        nestedInputs.add(call);
        if (!handling) {
            // Stays set after an exception, so that the damaged core gets no further input.
            handling = true;
            actor.runSupervised(this::handleInputs);
        }
    }

    private void handleInputs() {
        for (TransferCore.Call call = nestedInputs.poll(); call != null; call = nestedInputs.poll()) {
            call.on(core, parts.nowNanos()).forEach(effects::execute);
            if (core.isOver()) {
                actor.end();
                close();
                return;
            }
        }
        handling = false;
        if (!batchOpen) {
            tickAlarm.fireBy(core.nextWakeNanos());
            actor.progress.publishReadable();
            actor.progress.publishSoon();
        }
    }

    /**
     * As {@link #input}, for the frequent inputs that every chunk causes. The inputs of one turn of the event loop form
     * a batch, and the core decides what to send only once, at the end of the batch.
     */
    void inputInBatch(TransferCore.Call call) {
        if (!batchOpen && !over) {
            batchOpen = true;
            actor.tell(new TransferEvent.BatchEnded());
        }
        input((_, now) -> core.batch(now, call));
    }

    void endBatch() {
        batchOpen = false;
        batchMessages = 0;
        input(TransferCore::tick);
    }

    /**
     * Gives sending priority over a backlog of received chunks; called after each message. A relay that is short of CPU
     * time would otherwise send almost nothing until it has verified all those chunks, and would report that low rate as
     * the capacity of its uplink.
     */
    void limitBatch() {
        if (batchOpen && ++batchMessages == BATCH_MESSAGES_MAX) {
            List.copyOf(links.all()).forEach(sender::sendWhileWritable);
            batchMessages = 0;
            input(TransferCore::tick);
        }
    }

    /** Begins to receive. {@code content} is the whole file, if it was sent inline. */
    void openCopy(Optional<InlineContent> content) {
        if (actor.checkpoint.commitOutcome != null) {
            recovery.reportComplete();
        } else {
            content.ifPresentOrElse(recovery::storeInlineContent, recovery::begin);
        }
    }

    void beginDryRun(Destination destination) {
        dryRun = new DryRunReceiver(parts, destination);
        dryRun.begin();
    }

    void pageArrived(int page) {
        recovery.pageArrived(page);
        if (dryRun != null) {
            dryRun.pageArrived();
        }
    }

    private void chunkStored(int index) {
        actor.checkpoint.storedChunks.set(index);
        inputInBatch((_, now) -> core.chunkStored(now, index));
    }

    /** Closes the links and releases the buffers. Verified chunks are still written to the file. Idempotent. */
    void close() {
        if (over) {
            return;
        }
        over = true;
        tickAlarm.cancel();
        links.closeAll();
        intake.close();
        memory.close();
        writes.close();
        recovery.cancel();
    }
}
