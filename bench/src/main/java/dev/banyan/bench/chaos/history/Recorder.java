package dev.banyan.bench.chaos.history;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Collects the events of a run. Their number is bounded by the run's duration and the workloads' pace. Thread-safe. */
public final class Recorder {
    private final long startNanos = System.nanoTime();
    private final List<Event<?>> events = new ArrayList<>();
    private final Set<Feature> progressed = EnumSet.noneOf(Feature.class);

    /** Returns the milliseconds since the start of the run. */
    public long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    /** Records something that happens now. */
    public void add(String node, Fact fact) {
        add(now(), node, fact);
    }

    /** Records something that began at {@code start} and ends now. */
    public synchronized void add(long start, String node, Fact fact) {
        events.add(new Event<>(start, now(), node, fact));
        if (fact instanceof Operation operation && operation.result().succeeded()) {
            progressed.add(operation.feature());
        }
    }

    /** Returns whether an operation of a feature has succeeded. */
    public synchronized boolean hasProgressed(Feature feature) {
        return progressed.contains(feature);
    }

    /** Returns the events so far, in the order of their ends. */
    public synchronized List<Event<?>> events() {
        return List.copyOf(events);
    }
}
