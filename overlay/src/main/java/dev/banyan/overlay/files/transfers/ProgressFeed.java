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
    private final Executor afterPeriod;
    private final Runnable wakeConsumer;
    private final AtomicBoolean due = new AtomicBoolean(true);
    private @Nullable TransferProgress last;

    ProgressFeed(Transfer transfer, Duration period, Runnable wakeConsumer) {
        this.transfer = transfer;
        this.afterPeriod = CompletableFuture.delayedExecutor(period.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
        this.wakeConsumer = wakeConsumer;
        transfer.completion().whenComplete((_, _) -> sampleSoon());
    }

    private void sampleSoon() {
        due.set(true);
        wakeConsumer.run();
    }

    @Override
    public @Nullable TransferProgress poll() {
        if (isExhausted() || !due.getAndSet(false)) {
            return null;
        }
        TransferProgress sample = transfer.progressNow();
        if (!sample.done()) {
            afterPeriod.execute(this::sampleSoon);
        }
        if (sample.equals(last)) {
            return null;
        }
        last = sample;
        return sample;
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
