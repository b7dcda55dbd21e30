package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Batches the root's attach and detach events, in order, because each callback costs a pass over all transfers. */
final class RosterBatch {
    private final Consumer<List<RosterMember>> onAttached;
    private final Consumer<List<TreeEvent.MemberDetached>> onDetached;
    private final List<RosterMember> attached = new ArrayList<>();
    /** These changes happened after all those in {@link #attached}. */
    private final List<TreeEvent.MemberDetached> detached = new ArrayList<>();

    RosterBatch(Consumer<List<RosterMember>> onAttached, Consumer<List<TreeEvent.MemberDetached>> onDetached) {
        this.onAttached = onAttached;
        this.onDetached = onDetached;
    }

    void attached(RosterMember member) {
        if (!detached.isEmpty()) {
            flush();
        }
        attached.add(member);
    }

    void detached(TreeEvent.MemberDetached member) {
        detached.add(member);
    }

    void flush() {
        flush(attached, onAttached);
        flush(detached, onDetached);
    }

    private static <T> void flush(List<T> changes, Consumer<List<T>> consumer) {
        if (!changes.isEmpty()) {
            consumer.accept(List.copyOf(changes));
            changes.clear();
        }
    }
}
