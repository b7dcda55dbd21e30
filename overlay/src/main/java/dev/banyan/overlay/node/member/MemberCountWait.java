package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * Waits until a group has a minimum number of members, by polling the root with one query at a time. Every member of a large group may be waiting,
 * so the root is asked rarely while this node's own member list is far too short.
 */
final class MemberCountWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** The local list lags, so the root is asked once the list is at most this far short of the wanted count. */
    private static final int LAG_MEMBERS = 16;
    /** The root is asked at the latest after this many skipped polls. */
    private static final int SKIPPED_MAX = 20;

    private final String group;
    private final int wantedCount;
    private final IntSupplier listedCount;
    private final Supplier<CompletionStage<Integer>> countAtRoot;
    private final BooleanSupplier hasLeft;
    private final Executor pollTimer =
            CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, ListenerThreads.POOL);
    private final CompletableFuture<Done> countReached = new CompletableFuture<>();
    private volatile int lastCount;
    /** The number of consecutive polls that did not ask the root. Needs no lock, because only one poll runs at a time. */
    private int skippedPolls;

    /**
     * @param listedCount the length of this node's member list
     * @param countAtRoot queries the current number of members; may fail, for example while the root is being replaced
     * @param hasLeft whether this node has left the group
     */
    MemberCountWait(
            String group,
            int wantedCount,
            IntSupplier listedCount,
            Supplier<CompletionStage<Integer>> countAtRoot,
            BooleanSupplier hasLeft) {
        this.group = group;
        this.wantedCount = wantedCount;
        this.listedCount = listedCount;
        this.countAtRoot = countAtRoot;
        this.hasLeft = hasLeft;
    }

    /** Starts polling; call once. Fails with an {@link OverlayException} on a timeout, or if this node has left. */
    CompletableFuture<Done> await(Duration atMost) {
        poll();
        return countReached.orTimeout(atMost.toNanos(), TimeUnit.NANOSECONDS).exceptionally(_ -> {
            String found = "group " + group + " has " + lastCount + " of " + wantedCount + " members";
            throw hasLeft.getAsBoolean()
                    ? new OverlayException(Reason.CLOSED, found + ", and this node has left it; join it again")
                    : new OverlayException(
                            Reason.TIMEOUT,
                            "timed out after " + Durations.format(atMost) + ": " + found
                                    + "; check the seeds, and the logs of the missing nodes");
        });
    }

    private CompletionStage<Integer> count() {
        int listed = listedCount.getAsInt();
        if (listed + LAG_MEMBERS < wantedCount && skippedPolls < SKIPPED_MAX) {
            skippedPolls++;
            return CompletableFuture.completedStage(listed);
        }
        skippedPolls = 0;
        return countAtRoot.get();
    }

    private void poll() {
        count().whenComplete((number, failure) -> {
            if (failure == null) {
                lastCount = number;
            }
            if (failure == null && number >= wantedCount) {
                countReached.complete(Done.getInstance());
            } else if (hasLeft.getAsBoolean()) {
                countReached.cancel(false);
            } else if (!countReached.isDone()) {
                pollTimer.execute(this::poll);
            }
        });
    }
}
