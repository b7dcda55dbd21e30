package dev.banyan.overlay.net.link.pacing;

import io.netty.channel.EventLoop;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Limits the combined rate, in one direction, of several bulk links. A link requests a number of bytes, and sends them
 * as the pacer grants them. The token bucket ({@link PacerCore}) runs on one event loop; the links may be on any loop.
 * Requests and grants are passed between the loops as tasks, so no lock is needed. The methods may be called from any
 * thread.
 */
public final class Pacer {
    /** A link that requests permission to send or, under a receive limit, to continue reading. */
    public interface Sender {
        /** The loop on which {@link #granted} is called. */
        EventLoop loop();

        /** Permits the link to send this many bytes now. Under a receive limit, covers bytes already read. */
        void granted(int bytes);

        /** The link's share of the rate, relative to the other waiting links; 1 to 16. */
        int weight();
    }

    private final EventLoop loop;
    private final LongSupplier nanoClock;
    private final PacerCore<Sender> core;
    private final Alarm grantAlarm;
    private final AtomicLong unpacedBytes = new AtomicLong();
    private volatile long bitsPerSecond;
    private volatile boolean throttling;
    private boolean granting;

    public Pacer(EventLoop loop, LongSupplier nanoClock, long bitsPerSecond, long burstNanos) {
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.bitsPerSecond = bitsPerSecond;
        this.core = new PacerCore<>(bitsPerSecond, burstNanos, Sender::weight, nanoClock.getAsLong());
        this.grantAlarm = new Alarm(loop, nanoClock, this::issueDueGrants);
    }

    /** Returns the limit in bits per second; 0 for no limit. */
    public long rate() {
        return bitsPerSecond;
    }

    /** Whether a link is waiting for a grant because of this limit. */
    public boolean isThrottling() {
        return throttling;
    }

    /** Changes the limit for all bytes not yet granted; 0 for no limit. */
    public void rate(long newBitsPerSecond) {
        bitsPerSecond = newBitsPerSecond;
        onLoop(loop, () -> {
            core.setRate(newBitsPerSecond, nanoClock.getAsLong());
            grantAlarm.cancel();
            issueDueGrants();
        });
    }

    /** Requests more bytes, which are granted in one or more calls of {@link Sender#granted}. */
    public void request(Sender sender, int bytes) {
        onLoop(loop, () -> {
            core.request(sender, bytes);
            issueDueGrants();
        });
    }

    /** Reports bytes that were sent without a grant. They count against the limit, leaving less for the grants. */
    public void chargeUnpaced(long bytes) {
        if (bitsPerSecond > 0) {
            unpacedBytes.addAndGet(bytes);
        }
    }

    /** Cancels the sender's outstanding requests. A grant that is already in flight may still arrive. */
    public void cancel(Sender sender) {
        onLoop(loop, () -> core.cancel(sender));
    }

    private void issueDueGrants() {
        if (granting) {
            return;
        }
        granting = true;
        core.chargeUnpaced(unpacedBytes.getAndSet(0), nanoClock.getAsLong());
        PacerCore.Grant<Sender> grant = core.next(nanoClock.getAsLong());
        while (grant != null) {
            Sender sender = grant.sender();
            int bytes = grant.bytes();
            onLoop(sender.loop(), () -> sender.granted(bytes));
            grant = core.next(nanoClock.getAsLong());
        }
        granting = false;
        long now = nanoClock.getAsLong();
        long wait = core.waitNanos(now);
        throttling = wait >= 0;
        if (wait >= 0) {
            grantAlarm.fireBy(now + wait);
        }
    }

    private static void onLoop(EventLoop target, Runnable task) {
        if (target.inEventLoop()) {
            task.run();
        } else if (!target.isShuttingDown()) {
            target.execute(task);
        }
    }
}
