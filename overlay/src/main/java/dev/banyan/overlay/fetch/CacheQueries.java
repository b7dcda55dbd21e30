package dev.banyan.overlay.fetch;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.transfers.TransferWiring;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Queries the group for content that another member may have cached and that this node cannot download. On the group's event loop. */
final class CacheQueries {
    private static final int OPEN_MAX = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final TransferWiring wiring;
    private final Map<String, CompletableFuture<Optional<SharedCopy>>> open = new HashMap<>();

    CacheQueries(TransferWiring wiring) {
        this.wiring = wiring;
    }

    /** Queries the group; the response fails if no member offers the content in time. */
    void ask(String key, CompletableFuture<Optional<SharedCopy>> answer) {
        CompletableFuture<Optional<SharedCopy>> first = open.get(key);
        if (first != null) {
            pass(first, answer);
            return;
        }
        if (wiring.group().isOver() || open.size() >= OPEN_MAX) {
            answer.completeExceptionally(new OverlayException("cannot query the group for " + key + ": "
                    + (open.size() >= OPEN_MAX
                            ? OPEN_MAX + " queries are pending; try again later"
                            : GroupContext.LEFT)));
            return;
        }
        open.put(key, answer);
        // The root grants this node the download, which lapses; meanwhile all members check their caches.
        wiring.tell((coordinator, now) -> coordinator.want(now, key, true));
        wiring.group().later(TIMEOUT, () -> giveUp(key, answer));
    }

    private static void pass(CompletableFuture<Optional<SharedCopy>> from, CompletableFuture<Optional<SharedCopy>> to) {
        var unused = from.whenComplete((content, failure) -> {
            if (failure == null) {
                to.complete(content);
            } else {
                to.completeExceptionally(failure);
            }
        });
    }

    private void giveUp(String key, CompletableFuture<Optional<SharedCopy>> answer) {
        if (open.remove(key, answer)) {
            wiring.tell((coordinator, now) -> coordinator.unwant(now, key));
            answer.completeExceptionally(new OverlayException("no member has " + key + " in its cache"));
        }
    }

    /** A transfer of the content has started, for this query or another reason. */
    void found(String key, SharedCopy content) {
        CompletableFuture<Optional<SharedCopy>> answer = open.remove(key);
        if (answer != null) {
            answer.complete(Optional.of(content));
        }
    }

    /** This node has left the group. */
    void close(String reason) {
        open.forEach((key, answer) -> answer.completeExceptionally(
                new OverlayException("cannot query the group for " + key + ": " + reason)));
        open.clear();
    }
}
