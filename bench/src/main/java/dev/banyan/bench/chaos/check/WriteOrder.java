package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Operation.Write;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The partial order in which the writes (file sends and image pushes) of one name must take effect. */
final class WriteOrder {
    private record Key(String name, int version) {}

    private final Map<Key, Event<Write>> writes = new HashMap<>();
    private final long firstClockJump;

    WriteOrder(History history) {
        history.all(Write.class)
                .forEach(write ->
                        writes.put(new Key(write.fact().name(), write.fact().version()), write));
        firstClockJump = history.faults(FaultKind.CLOCK_JUMP).stream()
                .mapToLong(Event::start)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    Optional<Event<Write>> findWrite(String name, int version) {
        return Optional.ofNullable(writes.get(new Key(name, version)));
    }

    /** Whether version {@code earlier} must never replace {@code later}. {@link Copy#ABSENT} precedes all versions. */
    boolean precedes(String name, int earlier, int later) {
        if (earlier == Copy.ABSENT) {
            return later != Copy.ABSENT;
        }
        Event<Write> first = writes.get(new Key(name, earlier));
        Event<Write> second = writes.get(new Key(name, later));
        // Unless known to have begun, a write precedes nothing: a paused node can begin it after its client gave up.
        if (first == null || second == null || !first.fact().begun() || first.end() > second.start()) {
            return false;
        }
        // If the node of the second write did not know of the first, wall clocks order the two. After a clock jump,
        // that order is undefined for the rest of the run, because later writes inherit the wrong time.
        return second.end() < firstClockJump
                || first.node().equals(second.node())
                || first.fact().confirmed().contains(second.node());
    }
}
