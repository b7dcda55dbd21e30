package dev.banyan.overlay.engine.state;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One listener's queue of the members whose values in a table have changed. A member is queued at most once. Thread-safe. */
final class TableWatch {
    private final String table;
    private final LinkedHashSet<String> changedMembers = new LinkedHashSet<>();
    private @Nullable CompletableFuture<Optional<String>> waitingReader;
    private boolean ended;

    TableWatch(String table) {
        this.table = table;
    }

    String table() {
        return table;
    }

    /** Returns the next changed member, or empty once the watch has ended. The previous call must have completed. */
    synchronized CompletableFuture<Optional<String>> next() {
        CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        if (changedMembers.isEmpty() && !ended) {
            waitingReader = result;
        } else {
            result.complete(takeFirstChanged());
        }
        return result;
    }

    private Optional<String> takeFirstChanged() {
        Optional<String> first = changedMembers.stream().findFirst();
        first.ifPresent(changedMembers::remove);
        return first;
    }

    void changed(String member) {
        CompletableFuture<Optional<String>> reader;
        synchronized (this) {
            reader = waitingReader;
            waitingReader = null;
            if (reader == null) {
                changedMembers.add(member);
                return;
            }
        }
        reader.complete(Optional.of(member));
    }

    void end() {
        CompletableFuture<Optional<String>> reader;
        synchronized (this) {
            ended = true;
            reader = waitingReader;
            waitingReader = null;
        }
        if (reader != null) {
            reader.complete(Optional.empty());
        }
    }
}
