package dev.banyan.overlay.member;

import dev.banyan.overlay.OverlayException;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/** Waits until a group has as many members as somebody wants. Asks for their number time and again, one question at a time. */
final class MemberCountWait {
    private static final Duration ASK_EVERY = Duration.ofMillis(500);

    private final String group;
    private final int wanted;
    private final Supplier<CompletionStage<Integer>> members;
    private final BooleanSupplier left;
    private final Executor later = CompletableFuture.delayedExecutor(ASK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
    private final CompletableFuture<Done> enough = new CompletableFuture<>();
    private volatile int present;

    /**
     * Asks nobody yet.
     *
     * @param members how many there are now; may fail, as when the one who knows has gone
     * @param left whether this node has left the group
     */
    MemberCountWait(String group, int wanted, Supplier<CompletionStage<Integer>> members, BooleanSupplier left) {
        this.group = group;
        this.wanted = wanted;
        this.members = members;
        this.left = left;
    }

    /** @return fails with an {@link OverlayException} if there are not enough within that time. Call once. */
    CompletableFuture<Done> await(Duration atMost) {
        ask();
        return enough.orTimeout(atMost.toNanos(), TimeUnit.NANOSECONDS).exceptionally(failure -> {
            throw new OverlayException("group " + group + " has " + present + " of the " + wanted
                    + " members that are awaited, "
                    + (left.getAsBoolean()
                            ? "and this node has left it; join it again"
                            : "after " + Durations.text(atMost) + "; whoever is in no cluster says why in its log"));
        });
    }

    private void ask() {
        members.get().whenComplete((number, failure) -> {
            if (failure == null) {
                present = number;
            }
            if (failure == null && number >= wanted) {
                enough.complete(Done.getInstance());
            } else if (left.getAsBoolean()) {
                enough.cancel(false);
            } else if (!enough.isDone()) {
                later.execute(this::ask);
            }
        });
    }
}
