package dev.banyan.bench.chaos.history;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Collects the events of a run. Their number is bounded by the run's duration and the workloads' pace. Thread-safe. */
public final class Recorder {
    private final long startNanos = System.nanoTime();
    private final List<Event<?>> events = new ArrayList<>();
    private final Set<Feature> succeededFeatures = EnumSet.noneOf(Feature.class);
    private final Consumer<Event<?>> listener;

    /** @param listener is called for one event at a time, on the thread that records it */
    public Recorder(Consumer<Event<?>> listener) {
        this.listener = listener;
    }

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
        Event<?> event = new Event<>(start, now(), node, fact);
        events.add(event);
        listener.accept(event);
        if (fact instanceof Operation operation && operation.result().succeeded()) {
            succeededFeatures.add(operation.feature());
        }
    }

    public synchronized boolean hasSucceeded(Feature feature) {
        return succeededFeatures.contains(feature);
    }

    /** Returns the events so far, in the order of their ends. */
    public synchronized List<Event<?>> events() {
        return List.copyOf(events);
    }
}
