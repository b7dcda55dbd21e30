package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferEffect;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.LinkLoops;
import dev.banyan.overlay.net.link.pacing.Alarm;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes inputs and timer ticks to a {@link TransferCore} one at a time, and dispatches its effects. If applying an
 * effect causes another input, that input is queued until the current effects have been applied. Used on the transfer's
 * event loop, except where noted.
 */
final class CoreDriver {
    private static final Logger LOG = LoggerFactory.getLogger(CoreDriver.class);

    private final TransferRunner.Wiring wiring;
    private final TransferCore core;
    private final Consumer<TransferEffect> effectRunner;
    private final Runnable afterInputs;
    private final Runnable onEnd;
    private final Deque<TransferCore.Call> queuedInputs = new ArrayDeque<>();
    private final Alarm tickAlarm;
    private boolean handling;
    private boolean batchOpen;
    private boolean over;

    /**
     * @param afterInputs runs after each input or batch of inputs
     * @param onEnd runs once, when the core has ended or an internal error has occurred
     */
    CoreDriver(
            TransferRunner.Wiring wiring,
            TransferCore core,
            Consumer<TransferEffect> effectRunner,
            Runnable afterInputs,
            Runnable onEnd) {
        this.wiring = wiring;
        this.core = core;
        this.effectRunner = effectRunner;
        this.afterInputs = afterInputs;
        this.onEnd = onEnd;
        this.tickAlarm = new Alarm(wiring.loop(), wiring.nanoClock(), () -> handleInput(TransferCore::tick));
    }

    /** Returns the transfer's current header, which is replaced when piped input ends. */
    TransferHeader header() {
        return core.header();
    }

    /** Whether the source declines pulls because it has reached {@code max-source-copies}. */
    boolean isAtCopiesLimit() {
        return core.isAtCopiesLimit();
    }

    /** Whether the transfer has ended on this node, so that further inputs are ignored. */
    boolean isOver() {
        return over;
    }

    /** Passes an input to the core in a later task of the event loop. Any thread. */
    void submit(TransferCore.Call call) {
        execute(() -> handleInput(call));
    }

    /**
     * Queues a task on the event loop, so that it never runs in the middle of an effect. An exception fails the
     * transfer. The task is dropped if the loop has shut down. Any thread.
     */
    void execute(Runnable task) {
        try {
            wiring.loop().execute(withExceptionHandler(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: the event loop has shut down", core.header().id());
        }
    }

    /**
     * As {@link #execute}, but a task that is submitted on the event loop runs at the end of the loop's current turn.
     * It thus runs before the received chunks that still wait for verification. Tasks that send chunks need this
     * priority. A relaying node that is short of CPU time would otherwise send almost nothing until it has verified all
     * those chunks, and would report that low rate as the capacity of its uplink.
     */
    void executeInThisTurn(Runnable task) {
        if (wiring.loop().inEventLoop() && !wiring.loop().isShuttingDown()) {
            LinkLoops.atEndOfTurn(wiring.loop(), withExceptionHandler(task));
        } else {
            execute(task);
        }
    }

    private Runnable withExceptionHandler(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                failWithInternalError(e);
            }
        };
    }

    /** Passes an input to the core, after any queued ones, and applies the effects. */
    void handleInput(TransferCore.Call call) {
        if (over) {
            return;
        }
        queuedInputs.add(call);
        if (handling) {
            return;
        }
        handling = true;
        try {
            TransferCore.Call next = queuedInputs.poll();
            while (next != null) {
                next.on(core, wiring.nanoClock().getAsLong()).forEach(effectRunner);
                if (core.isOver()) {
                    end();
                }
                next = queuedInputs.poll();
            }
        } catch (RuntimeException e) {
            failWithInternalError(e);
        } finally {
            handling = false;
        }
        if (!over && !batchOpen) {
            tickAlarm.fireBy(core.nextWakeNanos());
            afterInputs.run();
        }
    }

    /**
     * As {@link #handleInput}, for the frequent inputs that every chunk causes. The inputs of one turn of the event loop
     * form a batch, and the core decides what to send only once, at the end of the batch.
     */
    void handleInBatch(TransferCore.Call call) {
        if (!batchOpen && !over) {
            batchOpen = true;
            executeInThisTurn(() -> {
                batchOpen = false;
                handleInput(TransferCore::tick);
            });
        }
        handleInput((core, now) -> core.batch(now, call));
    }

    /** Fails the transfer on this node after an internal error. The node keeps running. */
    void failWithInternalError(RuntimeException fault) {
        LOG.error("transfer {} failed on this node with an internal error", header().id(), fault);
        if (!over) {
            end();
            wiring.listener().stateChanged(new MemberState.Failed("internal error: " + fault));
        }
    }

    private void end() {
        if (!over) {
            over = true;
            queuedInputs.clear();
            tickAlarm.cancel();
            onEnd.run();
        }
    }
}
