package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.StreamId;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A local subscription. It accepts calls from any thread, and executes them on the group's event loop. */
final class LocalSubscription implements IncomingStreams {
    private final LiveShell shell;
    private final long number;
    private final SubscriberListener listener;
    private final AtomicLong totalGrantedBytes = new AtomicLong();
    private final AtomicBoolean grantScheduled = new AtomicBoolean();

    /** Null unless the listener {@linkplain SubscriberListener#sharingBudget shares messages}. */
    private final @Nullable SharedMessages shared;

    LocalSubscription(LiveShell shell, long number, SubscriberListener listener) {
        ReassemblyBudget budget = listener.sharingBudget();
        this.shared = budget == null ? null : new SharedMessages(listener, budget);
        this.shell = shell;
        this.number = number;
        this.listener = listener;
    }

    SubscriberListener listener() {
        return listener;
    }

    void deliver(StreamId stream, LiveLogs logs, long from, int bytes) {
        if (shared == null) {
            listener.delivered(stream, logs.copy(stream, from, bytes));
        } else if (shared.deliver(stream, logs, from, bytes)) {
            grant(0);
        }
    }

    /** Returns the listener for an event that ends the stream's current message. */
    SubscriberListener listenerAfterBreak(StreamId stream) {
        if (shared != null) {
            shared.restart(stream);
        }
        return listener;
    }

    void onRemoved() {
        if (shared != null) {
            shared.close();
        }
    }

    @Override
    public void grant(long bytes) {
        totalGrantedBytes.accumulateAndGet(bytes, Math::max);
        if (grantScheduled.compareAndSet(false, true)) {
            shell.tryExecute(this::submitGrant);
        }
    }

    private void submitGrant() {
        grantScheduled.set(false);
        long bytes = shared == null ? totalGrantedBytes.get() : shared.credit(totalGrantedBytes.get());
        shell.feedAndRun((core, now) -> core.creditGranted(now, number, bytes));
    }

    @Override
    public void receiveAgain(StreamId stream) {
        shell.tryExecute(() -> shell.feedAndRun((core, now) -> core.forgeryFound(now, stream)));
    }

    @Override
    public void cancel() {
        shell.tryExecute(() -> shell.unsubscribe(number));
    }

    @Override
    public void drain() {
        shell.tryExecute(() -> {
            shell.feedAndRun((core, now) -> core.creditGranted(now, number, Long.MAX_VALUE));
            shell.unsubscribe(number);
            listener.closed("it was drained", false);
        });
    }
}
