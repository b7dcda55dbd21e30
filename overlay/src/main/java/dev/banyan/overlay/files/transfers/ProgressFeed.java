package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.base.threads.Feed;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Samples the progress of a transfer periodically and at its end, and skips samples that have not changed. */
final class ProgressFeed implements Feed<TransferProgress> {
    private final Transfer transfer;
    private final Executor nextPeriod;
    private final Runnable wake;
    private final AtomicBoolean due = new AtomicBoolean(true);
    private @Nullable TransferProgress last;

    ProgressFeed(Transfer transfer, Duration period, Runnable wake) {
        this.transfer = transfer;
        this.nextPeriod = CompletableFuture.delayedExecutor(period.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
        this.wake = wake;
        transfer.completion().whenComplete((_, _) -> sampleSoon());
    }

    private void sampleSoon() {
        due.set(true);
        wake.run();
    }

    @Override
    public @Nullable TransferProgress poll() {
        if (isExhausted() || !due.getAndSet(false)) {
            return null;
        }
        TransferProgress now = transfer.progressNow();
        if (!now.done()) {
            nextPeriod.execute(this::sampleSoon);
        }
        if (now.equals(last)) {
            return null;
        }
        last = now;
        return now;
    }

    @Override
    public boolean isExhausted() {
        return last != null && last.done();
    }

    @Override
    public void close() {
        // Nothing to cancel: only a poll schedules the next sample, so sampling stops by itself.
    }
}
