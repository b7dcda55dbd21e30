package dev.banyan.tree.protocol;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects, in order, the effects that a state machine requests while it handles one input. Not thread-safe.
 *
 * @param <E> the effect type of the state machine
 */
public final class Effects<E> {
    private List<E> gathered = new ArrayList<>();

    /** Appends an effect. */
    public void add(E effect) {
        gathered.add(effect);
    }

    /** Whether no effect has been added since the last {@link #take}. */
    public boolean isEmpty() {
        return gathered.isEmpty();
    }

    /**
     * Removes and returns the collected effects. The returned list might be unmodifiable, and this object does not use
     * it again. Allocates nothing if there are none, as is true for most inputs.
     */
    public List<E> take() {
        if (gathered.isEmpty()) {
            return List.of();
        }
        List<E> taken = gathered;
        gathered = new ArrayList<>();
        return taken;
    }
}
