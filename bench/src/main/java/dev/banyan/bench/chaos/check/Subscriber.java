package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.Delivered;
import dev.banyan.bench.chaos.history.Observation.Gap;
import dev.banyan.bench.chaos.history.Observation.Notified;
import dev.banyan.bench.chaos.history.Observation.Opened;
import dev.banyan.bench.chaos.history.Observation.Signal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The recorded events of one topic subscription: its start, and the messages, gaps and notices that it received. */
final class Subscriber {
    /** Identifies a message by the batch number and the index that its payload contains. */
    record Message(long batch, int index) {}

    private final Event<Opened> opened;
    private final List<Event<Delivered>> deliveries = new ArrayList<>();
    private final Map<Message, Event<Delivered>> firstDeliveries = new HashMap<>();
    private final List<Event<Gap>> gaps = new ArrayList<>();
    private final List<Event<Notified>> notices = new ArrayList<>();

    private Subscriber(Event<Opened> opened) {
        this.opened = opened;
    }

    static List<Subscriber> allIn(History history) {
        Map<Long, Subscriber> byId = new LinkedHashMap<>();
        history.all(Opened.class).forEach(event -> byId.put(event.fact().id(), new Subscriber(event)));
        for (Event<Delivered> event : history.all(Delivered.class)) {
            Subscriber subscriber = find(byId, event.fact().id());
            subscriber.deliveries.add(event);
            subscriber.firstDeliveries.putIfAbsent(
                    new Message(event.fact().batch(), event.fact().index()), event);
        }
        history.all(Gap.class)
                .forEach(event -> find(byId, event.fact().id()).gaps.add(event));
        history.all(Notified.class)
                .forEach(event -> find(byId, event.fact().id()).notices.add(event));
        return List.copyOf(byId.values());
    }

    private static Subscriber find(Map<Long, Subscriber> byId, long id) {
        return Optional.ofNullable(byId.get(id))
                .orElseThrow(() -> new IllegalArgumentException("subscription " + id + " was never opened"));
    }

    Event<Opened> opened() {
        return opened;
    }

    String node() {
        return opened.node();
    }

    /** Returns whether the subscription includes a topic, by name or by a pattern that ends with a wildcard. */
    boolean covers(String topic) {
        String subscribed = opened.fact().topic();
        return subscribed.endsWith("*")
                ? topic.startsWith(subscribed.substring(0, subscribed.length() - 1))
                : subscribed.equals(topic);
    }

    List<Event<Delivered>> deliveries() {
        return deliveries;
    }

    boolean received(Message message) {
        return firstDeliveries.containsKey(message);
    }

    Optional<Event<Delivered>> firstDelivery(Message message) {
        return Optional.ofNullable(firstDeliveries.get(message));
    }

    /** Returns a gap that contains message {@code number} of a publisher whose ID satisfies the predicate. */
    Optional<Event<Gap>> findGap(Predicate<String> isPublisher, long number) {
        return gaps.stream()
                .filter(gap -> gap.fact().from() <= number
                        && number <= gap.fact().to()
                        && isPublisher.test(gap.fact().publisher()))
                .findFirst();
    }

    /** Returns the first notice with this signal that arrived at or after the time {@code from}. */
    Optional<Event<Notified>> firstNotice(Signal signal, long from) {
        return notices.stream()
                .filter(notice -> notice.fact().signal() == signal && notice.end() >= from)
                .findFirst();
    }

    boolean finishedReplay() {
        return firstNotice(Signal.REPLAYED, 0).isPresent();
    }

    /** Returns when the subscription ended; {@link Long#MAX_VALUE} if it has not. */
    long closedAt() {
        return firstNotice(Signal.CLOSED, 0).map(Event::end).orElse(Long.MAX_VALUE);
    }

    /** Returns whether the subscription was ready before a time. */
    boolean readyBefore(long time) {
        return firstNotice(Signal.READY, 0).filter(ready -> ready.end() < time).isPresent();
    }
}
