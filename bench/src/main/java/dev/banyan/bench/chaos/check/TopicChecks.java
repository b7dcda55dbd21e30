package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.check.Subscriber.Message;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation.Delivered;
import dev.banyan.bench.chaos.history.Observation.Notified;
import dev.banyan.bench.chaos.history.Observation.Signal;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Operation.Published;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Checks plain and durable topics: T1 to T5. */
final class TopicChecks {
    /**
     * A node that stops this soon after a message may not have sent it. After a longer time, it has either sent the
     * message or been cut off, which subscribers must be told.
     */
    private static final Duration IN_TRANSIT_MAX = Duration.ofSeconds(30);

    /** Messages are recovered after an outage of up to a minute, to which a second fault can add. */
    private static final Duration LONG_OUTAGE = Duration.ofSeconds(45);

    /** The longest fault, and the two minutes after which a member counts as lost, with a margin. */
    private static final Duration NOTICE_DELAY_MAX = Duration.ofMinutes(5);

    private final History history;
    private final Findings findings;
    private final List<Subscriber> subscribers;
    private final Map<Long, String> publishers = new HashMap<>();
    private final Set<String> identified;
    /** Earlier releases do not give T2 and T3, and neither does a group that contains one of their nodes. */
    private final long upgradedAt;

    TopicChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        subscribers = Subscriber.of(history);
        history.all(Delivered.class)
                .forEach(event ->
                        publishers.put(event.fact().batch(), event.fact().publisher()));
        identified = new HashSet<>(publishers.values());
        upgradedAt = history.upgradedAt();
    }

    void run() {
        subscribers.forEach(this::inOrder);
        Map<String, List<Subscriber>> byTopic = subscribers.stream().collect(Collectors.groupingBy(Subscriber::topic));
        for (Event<Published> batch : history.all(Published.class)) {
            List<Subscriber> own = byTopic.getOrDefault(batch.fact().topic(), List.of());
            for (int index = 0; index < batch.fact().acknowledged(); index++) {
                if (batch.start() >= upgradedAt) {
                    neverSilentlyLost(batch, index, own);
                }
                if (batch.fact().ack() == Ack.ALL && batch.start() >= upgradedAt) {
                    counted(batch, index, own);
                } else if (batch.fact().ack() == Ack.STORED) {
                    stored(batch, new Message(batch.fact().batch(), index), own);
                }
            }
        }
    }

    private void inOrder(Subscriber subscriber) {
        Map<String, Event<Delivered>> last = new HashMap<>();
        Map<Message, Event<Delivered>> seen = new HashMap<>();
        for (Event<Delivered> event : subscriber.deliveries()) {
            Delivered message = event.fact();
            Event<Delivered> before = last.put(message.publisher(), event);
            Event<Delivered> same = seen.put(new Message(message.batch(), message.index()), event);
            boolean ascending = before == null || before.fact().number() < message.number();
            findings.always(
                    Promise.T1,
                    message.batch() >= 0 && same == null && ascending,
                    () -> "a subscription on " + event.node() + " received a message that is "
                            + (message.batch() < 0 ? "corrupt" : same != null ? "a duplicate" : "out of order"),
                    same != null ? same : before != null ? before : event,
                    event);
            if (before != null && ascending && before.start() >= upgradedAt) {
                findings.always(
                        Promise.T2,
                        LongStream.range(before.fact().number() + 1, message.number())
                                        .allMatch(number -> subscriber
                                                .gap(message.publisher()::equals, number)
                                                .isPresent())
                                || subscriber
                                        .notice(Signal.INTERRUPTED, before.start())
                                        .filter(notice -> notice.start() <= event.end() + NOTICE_DELAY_MAX.toMillis())
                                        .isPresent(),
                        () -> "a subscription on " + event.node() + " skipped messages without a gap",
                        before,
                        event);
            }
        }
    }

    /** Only subscriptions that last to the end can be judged, because a notice may take minutes. */
    private void neverSilentlyLost(Event<Published> batch, int index, List<Subscriber> all) {
        Message message = new Message(batch.fact().batch(), index);
        if (all.stream().noneMatch(subscriber -> subscriber.open() && subscriber.received(message))
                && history.stopped(batch.node(), batch.start(), batch.end() + IN_TRANSIT_MAX.toMillis())) {
            return;
        }
        for (Subscriber subscriber : all) {
            Optional<Event<Notified>> ready = subscriber.notice(Signal.READY, 0);
            if (subscriber.open()
                    && subscriber.opened().fact().start() == Start.LATEST
                    && ready.isPresent()
                    && ready.get().end() < batch.start()) {
                findings.eventually(
                        Promise.T2,
                        subscriber.received(message)
                                || subscriber
                                        .gap(publisherOf(batch), batch.fact().firstNumber() + index)
                                        .isPresent()
                                || interrupted(subscriber, batch),
                        () -> "a subscription on " + subscriber.node() + " silently lost message " + (index + 1)
                                + " of batch " + message.batch(),
                        ready.get(),
                        batch);
            }
        }
    }

    /**
     * Every member that is lost for good causes a notice, so a notice alone would excuse nearly every loss of a run. While
     * the publisher's node runs, only a long outage may turn a gap into a notice.
     */
    private boolean interrupted(Subscriber subscriber, Event<Published> batch) {
        long until = batch.end() + NOTICE_DELAY_MAX.toMillis();
        return subscriber
                        .notice(Signal.INTERRUPTED, batch.start())
                        .filter(notice -> notice.start() <= until)
                        .isPresent()
                && (history.stopped(batch.node(), batch.start(), until)
                        || history.last(
                                        Incident.Fault.class,
                                        fault -> fault.end() - fault.start() >= LONG_OUTAGE.toMillis()
                                                && fault.overlaps(batch.start(), batch.end() + LONG_OUTAGE.toMillis()))
                                .isPresent());
    }

    /** A message can reach a node and not its subscriber if the subscription is slow, is new or ends. */
    private void counted(Event<Published> batch, int index, List<Subscriber> all) {
        Message message = new Message(batch.fact().batch(), index);
        long number = batch.fact().firstNumber() + index;
        long possible = all.stream()
                .filter(subscriber -> subscriber.opened().start() <= batch.end())
                .filter(subscriber -> subscriber.received(message)
                        || subscriber
                                .gap(publisherOf(batch), number)
                                .filter(gap -> gap.cause().equals("SLOW"))
                                .isPresent()
                        || subscriber
                                .notice(Signal.READY, 0)
                                .filter(ready -> ready.end() < batch.start())
                                .isEmpty()
                        || subscriber
                                .notice(Signal.CLOSED, batch.start() - IN_TRANSIT_MAX.toMillis())
                                .isPresent())
                .map(Subscriber::node)
                .distinct()
                .count();
        int members = batch.fact().members().get(index);
        findings.eventually(
                Promise.T3,
                members <= possible,
                () -> "message " + (index + 1) + " of batch " + message.batch() + " was acknowledged by " + members
                        + " members, but reached at most " + possible,
                batch);
    }

    private void stored(Event<Published> batch, Message message, List<Subscriber> all) {
        Optional<Subscriber> replay = all.stream()
                .filter(subscriber -> subscriber.opened().fact().start() == Start.EARLIEST)
                .reduce((earlier, later) -> later.replayed() || !earlier.replayed() ? later : earlier);
        findings.eventually(
                Promise.T4,
                replay.isPresent() && replay.get().received(message),
                () -> "message " + (message.index() + 1) + " of batch " + message.batch()
                        + " was acknowledged as stored, but is missing from a replay",
                batch,
                replay.isPresent() ? replay.get().opened() : batch);
        all.stream()
                .filter(subscriber -> subscriber.opened().fact().start() == Start.NAME)
                .collect(Collectors.groupingBy(Subscriber::node))
                .forEach((node, named) -> findings.eventually(
                        Promise.T5,
                        named.stream().anyMatch(subscriber -> subscriber.received(message)),
                        () -> "the durable name on " + node + " never received message " + (message.index() + 1)
                                + " of batch " + message.batch(),
                        batch,
                        named.get(named.size() - 1).opened()));
    }

    /** If nobody has received a message of the batch, its publisher is one of its node's that nobody has heard. */
    private Predicate<String> publisherOf(Event<Published> batch) {
        String known = publishers.get(batch.fact().batch());
        return known != null
                ? known::equals
                : publisher -> publisher.startsWith(batch.node() + "#")
                        && (batch.fact().firstNumber() > 1 || !identified.contains(publisher));
    }
}
