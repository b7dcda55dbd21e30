package dev.banyan.overlay.engine.bulk.coordinator;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of actions that are applied to many members. Each turn of the event loop runs a bounded number of the
 * actions. Running them all at once would block the event loop, which also serves streams and links.
 */
final class IncrementalWork {
    /** The number of updates of the roster or of members' results per turn. Together they take about a millisecond. */
    static final int CHANGES_PER_TURN = 250;

    private record Task<T>(Iterable<T> items, Consumer<T> action) {
        Iterator<Runnable> steps() {
            Iterator<T> all = items.iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return all.hasNext();
                }

                @Override
                public Runnable next() {
                    T item = all.next();
                    return () -> action.accept(item);
                }
            };
        }
    }

    private final ArrayDeque<Task<?>> waiting = new ArrayDeque<>();
    private @Nullable Iterator<Runnable> current;

    /**
     * Queues an action for each item. Iteration starts when all earlier work is done, and the items must not change
     * from then on.
     */
    <T> void enqueueForEach(Iterable<T> items, Consumer<T> action) {
        waiting.add(new Task<>(items, action));
    }

    /** Queues an action to run after all earlier work. */
    void enqueue(Runnable action) {
        enqueueForEach(List.of(action), Runnable::run);
    }

    /**
     * Runs one turn's share of the work.
     *
     * @param changesPerStep the number of roster or result updates that the action for one item makes; at least 1
     */
    void runTurn(int changesPerStep) {
        for (int changes = 0; changes < CHANGES_PER_TURN; changes += changesPerStep) {
            while (current == null || !current.hasNext()) {
                Task<?> next = waiting.poll();
                current = next == null ? null : next.steps();
                if (current == null) {
                    return;
                }
            }
            current.next().run();
        }
    }

    boolean isDone() {
        return current == null && waiting.isEmpty();
    }

    void clear() {
        waiting.clear();
        current = null;
    }
}
