package dev.banyan.overlay.bulk.coordinator;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Work on many members, in the order in which it was given and a part of it in each turn: all at once would hold up the event loop, which
 * carries streams and links too.
 */
final class IncrementalWork {
    /** About a millisecond's work, with one table changed in each step. */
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

    /** Does something with each item. The items are looked at when all work before this has been done, and must not change from then on. */
    <T> void forEach(Iterable<T> items, Consumer<T> action) {
        waiting.add(new Task<>(items, action));
    }

    /** Does something after all work before it. */
    void then(Runnable action) {
        forEach(List.of(action), Runnable::run);
    }

    /**
     * Does as much as a turn may.
     *
     * @param changesPerStep how many tables each step changes, at least 1
     */
    void go(int changesPerStep) {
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
