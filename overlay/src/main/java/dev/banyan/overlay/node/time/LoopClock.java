package dev.banyan.overlay.node.time;

import dev.banyan.overlay.net.link.LinkService;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clock of an edge node. It stops while a periodic tick on the node's event loops is overdue; see {@link
 * LoopProgress}. Nodes whose groups run on the same event loop share that tick.
 */
public final class LoopClock implements NodeClock {
    /** The factor by which the tick period grows while all nodes on the loop are idle. */
    private static final int IDLE_SLOWDOWN = 8;

    /** Guarded by itself. */
    private static final Map<Key, Ticker> TICKERS = new HashMap<>();

    private static final LongSupplier SYSTEM_CLOCK = System::nanoTime;

    private record Key(EventLoop loop, long tickNanos) {}

    /** Ties a started clock to its ticker. {@code before} holds the loop's pauses before this node started. */
    private record Binding(Ticker ticker, LinkService links, RunningClock.Pauses before, long offsetNanos) {}

    private final long tickNanos;
    private final Consumer<Duration> onPause;
    private volatile @Nullable Binding binding;

    /** The total time for which the clock was paused while it followed the loop. Set by {@link #stop}. */
    private volatile long pausedNanos;

    /**
     * @param pauseThreshold the clock pauses when the loop has not ticked for this long, or longer if all nodes on the
     *     loop are idle
     * @param onPause receives, on an event loop, the length of each pause that lasts more than half the threshold. Of
     *     the clocks that share a tick, only the first reports pauses
     */
    public LoopClock(Duration pauseThreshold, Consumer<Duration> onPause) {
        this.tickNanos = pauseThreshold.toNanos() / 2;
        this.onPause = onPause;
    }

    @Override
    public long getAsLong() {
        Binding current = binding;
        return current == null
                ? SYSTEM_CLOCK.getAsLong() - pausedNanos
                : current.ticker().progress.time(SYSTEM_CLOCK) + current.offsetNanos();
    }

    @Override
    public void start(ScheduledExecutorService timer, LinkService links) {
        synchronized (TICKERS) {
            Ticker ticker = TICKERS.computeIfAbsent(new Key(links.groupLoop(), tickNanos), Ticker::new);
            long loopNanos = ticker.progress.time(SYSTEM_CLOCK);
            binding = new Binding(ticker, links, ticker.progress.pauses(), SYSTEM_CLOCK.getAsLong() - loopNanos);
            ticker.clocks.add(this);
            if (ticker.clocks.size() == 1) {
                ticker.schedule(0);
            }
        }
    }

    @Override
    public void stop() {
        synchronized (TICKERS) {
            Binding current = binding;
            if (current != null) {
                pausedNanos = SYSTEM_CLOCK.getAsLong() - getAsLong();
                binding = null;
                current.ticker().clocks.remove(this);
                if (current.ticker().clocks.isEmpty()) {
                    TICKERS.remove(current.ticker().key);
                }
            }
        }
    }

    @Override
    public RunningClock.Pauses pauses() {
        Binding current = binding;
        if (current == null) {
            return new RunningClock.Pauses(0, 0);
        }
        RunningClock.Pauses all = current.ticker().progress.pauses();
        return new RunningClock.Pauses(
                all.count() - current.before().count(),
                all.nanos() - current.before().nanos());
    }

    @Override
    public boolean isStarved() {
        Binding current = binding;
        return current != null && current.ticker().progress.isStarved();
    }

    private boolean isIdle() {
        Binding current = binding;
        return current == null || current.links().isIdle();
    }

    /** Ticks on one loop for as long as any clock follows that loop. */
    private static final class Ticker {
        final Key key;
        final LoopProgress progress;
        final List<LoopClock> clocks = new CopyOnWriteArrayList<>();

        Ticker(Key key) {
            this.key = key;
            this.progress = new LoopProgress(SYSTEM_CLOCK.getAsLong(), key.tickNanos());
        }

        void schedule(long delayNanos) {
            try {
                var _ = key.loop().schedule(this::onTickDue, delayNanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The node is stopping, and stop() is about to detach its clock from the loop.
            }
        }

        /**
         * Unless the nodes are idle, ticks via a random file loop, so that a backlog there also stops the clock: file
         * loops also carry control messages and accept connections.
         */
        private void onTickDue() {
            boolean idle = !progress.isStarved() && clocks.stream().allMatch(LoopClock::isIdle);
            Optional<Binding> anyBinding = clocks.stream().findFirst().map(clock -> clock.binding);
            try {
                if (!idle && anyBinding.isPresent()) {
                    anyBinding.get().links().randomFileLoop().execute(() -> tick(false));
                    return;
                }
            } catch (RejectedExecutionException e) {
                // The node is stopping; the clock must keep running until the node has stopped.
            }
            tick(idle);
        }

        private void tick(boolean idle) {
            long periodNanos = idle ? IDLE_SLOWDOWN * key.tickNanos() : key.tickNanos();
            long stoppedNanos = progress.tick(SYSTEM_CLOCK.getAsLong(), periodNanos);
            clocks.stream().findFirst().ifPresent(first -> {
                schedule(periodNanos);
                if (stoppedNanos > key.tickNanos()) {
                    first.onPause.accept(Duration.ofNanos(stoppedNanos));
                }
            });
        }
    }
}
