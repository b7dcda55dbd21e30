package dev.banyan.sim;

import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.sim.SimEffect;
import java.util.List;
import java.util.PriorityQueue;

/** The context that the components of one simulated node share: its identity, clock, tasks and pending effects. */
final class SimShell {
    private record Task(long atNanos, long sequence, Runnable action) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return atNanos != other.atNanos
                    ? Long.compare(atNanos, other.atNanos)
                    : Long.compare(sequence, other.sequence);
        }
    }

    final NodeId id;
    final int index;

    final WireSizes sizes;

    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private final Effects<SimEffect> effects = new Effects<>();
    private long nextTaskNanos = Long.MAX_VALUE;
    private long nowNanos;
    private long lastLinkId;
    private long taskCount;

    SimShell(NodeId id, WireSizes sizes) {
        this.id = id;
        this.sizes = sizes;
        this.index = SimNames.index(id);
    }

    long now() {
        return nowNanos;
    }

    void setNow(long now) {
        nowNanos = now;
    }

    void addEffect(SimEffect effect) {
        effects.add(effect);
    }

    /** Opens a connection with the id {@code link} to the node with the index {@code to}. */
    void dial(long link, int to, SimWire.Hello hello) {
        int bytes = SimWire.FRAME_HEADER_BYTES + sizes.hello(hello.from(), hello.to(), hello.kind());
        addEffect(new SimEffect.OpenLink(link, to, hello, bytes));
    }

    void acceptLink(long link) {
        addEffect(new SimEffect.AcceptLink(link, "welcome", SimWire.FRAME_HEADER_BYTES + sizes.welcome(id)));
    }

    void refuseLink(long link, String reason) {
        addEffect(new SimEffect.RefuseLink(link, reason, SimWire.FRAME_HEADER_BYTES + sizes.refusal(id, reason)));
    }

    List<SimEffect> takeEffects() {
        return effects.take();
    }

    /** Allocates an id for an outgoing connection. */
    long newLinkId() {
        return ++lastLinkId;
    }

    /** Schedules a task. With a delay of 0, it runs as soon as the node has handled the current event. */
    void after(long delayNanos, Runnable action) {
        tasks.add(new Task(nowNanos + delayNanos, taskCount++, action));
        nextTaskNanos = Math.min(nextTaskNanos, nowNanos + delayNanos);
    }

    /** Runs the earliest task if it is due, and returns whether a task ran. */
    boolean runDueTask() {
        if (nextTaskNanos > nowNanos) {
            return false;
        }
        Task due = tasks.remove();
        Task next = tasks.peek();
        nextTaskNanos = next == null ? Long.MAX_VALUE : next.atNanos();
        due.action().run();
        return true;
    }

    long nextWakeNanos() {
        return nextTaskNanos;
    }
}
