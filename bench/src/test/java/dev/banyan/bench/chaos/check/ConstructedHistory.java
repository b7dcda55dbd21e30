package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.Fact;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Incident.Cause;
import dev.banyan.bench.chaos.history.Observation;
import dev.banyan.bench.chaos.history.Observation.Signal;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Operation;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Result;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** A history of the nodes a and b, whose events are one second apart. */
abstract class ConstructedHistory {
    static final List<String> NODES = List.of("a", "b");
    static final Operation.Waves TOGETHER = new Operation.Waves(0, 2);
    static final Result LOST = new Result(Result.UNKNOWN, "killed");

    private final List<Event<?>> events = new ArrayList<>();
    final Set<Feature> features = EnumSet.noneOf(Feature.class);
    long now;
    private boolean healed;

    void add(String node, Fact fact) {
        add(node, 500, fact);
    }

    void add(String node, long millis, Fact fact) {
        events.add(new Event<>(now, now + millis, node, fact));
        now += millis + 500;
    }

    void heal() {
        healed = true;
        add("", new Incident.Healed());
        NODES.forEach(node -> add(node, new Observation.View("", "a", Set.copyOf(NODES), Set.of())));
    }

    Verdict verdict() {
        if (!healed) {
            heal();
        }
        return Checker.check(new History(NODES, events), features);
    }

    List<Promise> violated() {
        return verdict().violations().stream()
                .map(Violation::promise)
                .distinct()
                .toList();
    }

    void send(int version, Result result, String... confirmed) {
        boolean reported = result.code() != Result.UNKNOWN;
        add("a", new Operation.Sent(Feature.SEND, "f", version, result, reported, 1, 1, List.of(confirmed)));
    }

    void receive(int version) {
        add("b", new Observation.Read("f", Copy.of(version)));
        add("b", new Observation.HookRan("f", "digest", version));
    }

    void stop(String node, Cause cause) {
        add(node, new Incident.Stopped(cause, ""));
    }

    void activate(String member, int version) {
        add(member, new Observation.HookRan("shop", "id" + version + "-in-full", version));
        add(member, new Observation.Read("shop", Copy.of(version)));
    }

    void subscribe(long id, Start start) {
        add("b", new Observation.Opened(id, "t", start));
        add("b", new Observation.Notified(id, Signal.READY));
    }

    void publish(int count, Ack ack, Integer... members) {
        add(
                "a",
                new Operation.Published(Feature.TOPIC, "t", 7, count, ack, Result.SUCCESS, 1, count, List.of(members)));
    }

    void deliver(long id, int number) {
        add("b", new Observation.Delivered(id, "a#1/1", number, 7, number - 1));
    }

    void fault(FaultKind kind, String node, int seconds) {
        events.add(new Event<>(now, now + seconds * 1_000L, "", new Incident.Fault(kind, List.of(node), "")));
        now += seconds * 1_000L;
    }
}
