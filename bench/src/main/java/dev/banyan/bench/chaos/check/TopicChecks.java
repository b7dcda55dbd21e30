package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.check.Subscriber.Message;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Observation.Delivered;
import dev.banyan.bench.chaos.history.Observation.Gap;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Checks the {@link Promise}s about the delivery and acknowledgement of messages on plain and durable topics (T1 to T5). */
final class TopicChecks {
    /** The time, apart from outages, in which a message must arrive. */
    private static final Duration IN_TRANSIT_MAX = Duration.ofSeconds(30);

    /**
     * An outage at least this long excuses lost messages. It is shorter than the minute for which nodes repair losses,
     * because a second fault can prolong the outage.
     */
    private static final Duration LONG_OUTAGE = Duration.ofSeconds(45);

    /** The limit for a message or its loss notice: the longest fault, 2 min to detect a lost member, and a margin. */
    private static final Duration NOTICE_DELAY_MAX = Duration.ofMinutes(5);

    private final History history;
    private final Findings findings;
    private final List<Subscriber> subscribers;
    private final Map<Long, String> publisherByBatch = new HashMap<>();
    private final Set<String> knownPublishers;
    private final Outages outages;

    TopicChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        subscribers = Subscriber.allIn(history);
        history.all(Delivered.class)
                .forEach(event ->
                        publisherByBatch.put(event.fact().batch(), event.fact().publisher()));
        knownPublishers = new HashSet<>(publisherByBatch.values());
        outages = new Outages(history);
    }

    void run() {
        subscribers.forEach(this::checkOrder);
        Map<String, List<Subscriber>> byTopic = new HashMap<>();
        for (Event<Published> batch : history.all(Published.class)) {
            List<Subscriber> topicSubscribers = byTopic.computeIfAbsent(
                    batch.fact().topic(),
                    topic -> subscribers.stream()
                            .filter(subscriber -> subscriber.covers(topic))
                            .toList());
            for (int index = 0; index < batch.fact().acknowledged(); index++) {
                for (Subscriber subscriber : topicSubscribers) {
                    if (subscriber.opened().fact().start() == Start.LATEST
                            && subscriber.readyBefore(batch.start())
                            && subscriber.closedAt() > batch.start()) {
                        checkArrival(batch, index, subscriber, topicSubscribers);
                    }
                }
                if (batch.fact().ack() == Ack.ALL) {
                    checkAcknowledgedCount(batch, index, topicSubscribers);
                } else if (batch.fact().ack() == Ack.STORED) {
                    checkStored(batch, new Message(batch.fact().batch(), index), topicSubscribers);
                }
            }
        }
    }

    /** Checks that messages are intact, unique and in order (T1), and that none is skipped silently (T2). */
    private void checkOrder(Subscriber subscriber) {
        Map<String, Event<Delivered>> last = new HashMap<>();
        Map<Message, Event<Delivered>> seen = new HashMap<>();
        for (Event<Delivered> event : subscriber.deliveries()) {
            Delivered message = event.fact();
            Event<Delivered> before = last.put(message.publisher(), event);
            Event<Delivered> duplicate = seen.put(new Message(message.batch(), message.index()), event);
            boolean ascending = before == null || before.fact().number() < message.number();
            findings.always(
                    Promise.T1,
                    message.batch() >= 0 && duplicate == null && ascending,
                    () -> "a subscription on " + event.node() + " received a message that is "
                            + (message.batch() < 0 ? "corrupt" : duplicate != null ? "a duplicate" : "out of order"),
                    duplicate != null ? duplicate : before != null ? before : event,
                    event);
            if (before != null && ascending) {
                findings.always(
                        Promise.T2,
                        LongStream.range(before.fact().number() + 1, message.number())
                                        .allMatch(number -> subscriber
                                                .findGap(message.publisher()::equals, number)
                                                .isPresent())
                                || subscriber
                                        .firstNotice(Signal.INTERRUPTED, before.start())
                                        .filter(notice -> notice.start() <= event.end() + NOTICE_DELAY_MAX.toMillis())
                                        .isPresent(),
                        () -> "a subscription on " + event.node() + " skipped messages without a gap",
                        before,
                        event);
            }
        }
    }

    /** Checks T2 for one message and subscription: the message arrived in time, or a fault explains its loss. */
    private void checkArrival(
            Event<Published> batch, int index, Subscriber subscriber, List<Subscriber> topicSubscribers) {
        Message message = new Message(batch.fact().batch(), index);
        long due = arrivalDeadline(batch, subscriber);
        Function<String, Supplier<String>> summary = problem -> () ->
                "message " + (index + 1) + " of batch " + message.batch() + " " + problem + " on " + subscriber.node();
        Optional<Event<Delivered>> delivery = subscriber.firstDelivery(message);
        if (delivery.isPresent()) {
            findings.always(
                    Promise.T2,
                    delivery.get().end() <= due,
                    summary.apply("arrived later than the faults explain"),
                    batch,
                    delivery.get());
            return;
        }
        long noticeDue = batch.end() + NOTICE_DELAY_MAX.toMillis();
        Optional<Event<Gap>> gap =
                subscriber.findGap(publisherOf(batch), batch.fact().firstNumber() + index);
        if (gap.isPresent()) {
            long until = Math.min(due, gap.get().end());
            findings.always(
                    Promise.T2,
                    faultExplainsLoss(batch, subscriber, until)
                            || (isSlowSubscriberGap(gap.get())
                                    && outages.directlyAffected(batch.node(), subscriber.node(), batch.start(), until)),
                    summary.apply("became a gap that no fault explains"),
                    batch,
                    gap.get());
            return;
        }
        boolean lostWithPublisher = history.stopped(
                        batch.node(), batch.start(), batch.end() + IN_TRANSIT_MAX.toMillis())
                && topicSubscribers.stream().noneMatch(other -> other.closedAt() > due && other.received(message));
        // The permanent loss of any member causes an INTERRUPTED notice, so the notice alone would excuse nearly every
        // lost message. A fault must therefore explain the loss too.
        long notifiedAt = Math.min(
                subscriber.closedAt(),
                subscriber
                        .firstNotice(Signal.INTERRUPTED, batch.start())
                        .map(Event::start)
                        .orElse(Long.MAX_VALUE));
        findings.eventually(
                Promise.T2,
                lostWithPublisher
                        || closedInTransit(batch, subscriber)
                        || (notifiedAt <= noticeDue && faultExplainsLoss(batch, subscriber, due)),
                summary.apply("was lost silently, or without a fault that explains it,"),
                subscriber.opened(),
                batch);
    }

    private long arrivalDeadline(Event<Published> batch, Subscriber subscriber) {
        return Math.min(
                batch.end() + NOTICE_DELAY_MAX.toMillis(),
                outages.deadline(batch.node(), subscriber.node(), batch.end(), IN_TRANSIT_MAX));
    }

    /** Whether a fault explains the loss of the batch: the publisher's node stopped, or there was a long outage. */
    private boolean faultExplainsLoss(Event<Published> batch, Subscriber subscriber, long until) {
        return history.stopped(batch.node(), batch.start(), until)
                || outages.directlyAffectedFor(
                        LONG_OUTAGE,
                        batch.node(),
                        subscriber.node(),
                        batch.start(),
                        Math.min(until, batch.end() + IN_TRANSIT_MAX.toMillis()));
    }

    /**
     * Whether a fault may have ended the subscription before the batch was due. An end shortly before the batch was
     * published counts too, because the publisher may not have learnt of it yet.
     */
    private boolean closedInTransit(Event<Published> batch, Subscriber subscriber) {
        long closedAt = subscriber.closedAt();
        return closedAt <= arrivalDeadline(batch, subscriber)
                && closedAt >= batch.start() - IN_TRANSIT_MAX.toMillis()
                // A core node of 0.3.0 that rejoins its cluster also ends its subscriptions.
                && outages.mayBeDelayed(
                        subscriber.node(), subscriber.node(), closedAt - IN_TRANSIT_MAX.toMillis(), closedAt);
    }

    private static boolean isSlowSubscriberGap(Event<Gap> gap) {
        return gap.fact().cause().equals("SLOW");
    }

    /**
     * Checks that the acknowledgement counts only nodes that were reached (T3). A slow, new or closing subscription
     * counts as reached even if it did not receive the message.
     */
    private void checkAcknowledgedCount(Event<Published> batch, int index, List<Subscriber> topicSubscribers) {
        Message message = new Message(batch.fact().batch(), index);
        long number = batch.fact().firstNumber() + index;
        long reachedMax = topicSubscribers.stream()
                .filter(subscriber -> subscriber.opened().start() <= batch.end())
                .filter(subscriber -> subscriber.received(message)
                        || subscriber
                                .findGap(publisherOf(batch), number)
                                .filter(TopicChecks::isSlowSubscriberGap)
                                .isPresent()
                        || (!subscriber.readyBefore(batch.start()) && subscriber.closedAt() >= batch.start())
                        || closedInTransit(batch, subscriber))
                .map(Subscriber::node)
                .distinct()
                .count();
        int members = batch.fact().members().get(index);
        findings.eventually(
                Promise.T3,
                members <= reachedMax,
                () -> "message " + (index + 1) + " of batch " + message.batch() + " was acknowledged by " + members
                        + " members, but reached at most " + reachedMax,
                batch);
    }

    /** Checks that a stored message appears in a replay (T4) and reaches every durable name (T5). */
    private void checkStored(Event<Published> batch, Message message, List<Subscriber> topicSubscribers) {
        Optional<Subscriber> replay = topicSubscribers.stream()
                .filter(subscriber -> subscriber.opened().fact().start() == Start.EARLIEST)
                .reduce((earlier, later) -> later.finishedReplay() || !earlier.finishedReplay() ? later : earlier);
        findings.eventually(
                Promise.T4,
                replay.isPresent() && replay.get().received(message),
                () -> "message " + (message.index() + 1) + " of batch " + message.batch()
                        + " was acknowledged as stored, but is missing from a replay",
                batch,
                replay.isPresent() ? replay.get().opened() : batch);
        topicSubscribers.stream()
                .filter(subscriber -> subscriber.opened().fact().start() == Start.NAME)
                .collect(Collectors.groupingBy(Subscriber::node))
                .forEach((node, named) -> findings.eventually(
                        Promise.T5,
                        named.stream().anyMatch(subscriber -> subscriber.received(message)),
                        () -> "the durable name on " + node + " never received message " + (message.index() + 1)
                                + " of batch " + message.batch(),
                        batch,
                        named.getLast().opened()));
    }

    /**
     * Returns a test for the ID of a batch's publisher. Only deliveries reveal IDs, so for an undelivered batch, any publisher on
     * the batch's node matches. If such a batch starts at number 1, its publisher was new, so only unknown IDs match.
     */
    private Predicate<String> publisherOf(Event<Published> batch) {
        String known = publisherByBatch.get(batch.fact().batch());
        return known != null
                ? known::equals
                : publisher -> publisher.startsWith(batch.node() + "#")
                        && (batch.fact().firstNumber() > 1 || !knownPublishers.contains(publisher));
    }
}
