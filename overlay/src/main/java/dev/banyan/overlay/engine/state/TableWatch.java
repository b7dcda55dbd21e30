package dev.banyan.overlay.engine.state;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The members whose place in a table somebody is yet to be told of: each once, however often it changes. Any thread. */
final class TableWatch {
    private final String table;
    private final LinkedHashSet<String> due = new LinkedHashSet<>();
    private @Nullable CompletableFuture<Optional<String>> waiting;
    private boolean ended;

    TableWatch(String table) {
        this.table = table;
    }

    String table() {
        return table;
    }

    /** The next member; empty at the end. One call at a time. */
    synchronized CompletableFuture<Optional<String>> next() {
        CompletableFuture<Optional<String>> answer = new CompletableFuture<>();
        if (due.isEmpty() && !ended) {
            waiting = answer;
        } else {
            answer.complete(take());
        }
        return answer;
    }

    private Optional<String> take() {
        Optional<String> first = due.stream().findFirst();
        first.ifPresent(due::remove);
        return first;
    }

    void changed(String member) {
        CompletableFuture<Optional<String>> told;
        synchronized (this) {
            told = waiting;
            waiting = null;
            if (told == null) {
                due.add(member);
                return;
            }
        }
        told.complete(Optional.of(member));
    }

    void end() {
        CompletableFuture<Optional<String>> told;
        synchronized (this) {
            ended = true;
            told = waiting;
            waiting = null;
        }
        if (told != null) {
            told.complete(Optional.empty());
        }
    }
}
