package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.check.Subscriber.Message;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Incident;
import dev.banyan.bench.chaos.history.Observation.Delivered;
import dev.banyan.bench.chaos.history.Observation.Start;
import dev.banyan.bench.chaos.history.Operation.Ack;
import dev.banyan.bench.chaos.history.Operation.Published;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks that a replay of a durable topic delivers message A before B if A was acknowledged before B was published
 * ({@link Promise#T6}). Each pair of messages that no fault excuses counts as one check.
 */
final class ReplayOrderChecks {
    /** A publisher skips a store that is silent for this long. On a busy machine, that happens without a fault. */
    private static final long STORE_TIMEOUT_MILLIS = 1_000;

    /** The longest that a publisher skips a silent store, or that a store lacks a message that others have stored. */
    private static final long LAG_MILLIS = 3_000;

    /**
     * A summary of all messages that had been acknowledged at a given time.
     *
     * @param position the highest of their positions in the replay; {@link Integer#MAX_VALUE} if one is missing
     * @param batch the batch of the message at that position
     */
    private record AckedMessages(long count, int position, Event<Published> batch) {}

    private final History history;
    private final Findings findings;
    private final Outages outages;

    private final List<Event<Published>> slowBatches;
    private final long firstSkewMillis;
    private final Map<Long, Event<Published>> checkedBatches = new HashMap<>();

    ReplayOrderChecks(History history, Findings findings) {
        this.history = history;
        this.findings = findings;
        outages = new Outages(history);
        slowBatches = history.all(
                Published.class,
                batch -> Published.LEDGER_TOPICS.contains(batch.fact().topic())
                        && batch.end() - batch.start() >= STORE_TIMEOUT_MILLIS);
        firstSkewMillis = Stream.concat(
                        history.all(Incident.Skewed.class).stream(), history.faults(FaultKind.CLOCK_JUMP).stream())
                .mapToLong(Event::start)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    void run() {
        history.all(Published.class, batch -> batch.fact().ack() == Ack.STORED).stream()
                .filter(batch -> !dependsOnClocks(batch))
                .forEach(batch -> checkedBatches.put(batch.fact().batch(), batch));
        Subscriber.allIn(history).stream()
                .filter(subscriber -> subscriber.opened().fact().start() == Start.EARLIEST)
                .forEach(this::check);
    }

    /**
     * Whether the batch may have failed to reach a store, at any time after the first clock skew. Clocks then decide
     * its order, and the skew can be permanent, so the order is undefined.
     */
    private boolean dependsOnClocks(Event<Published> batch) {
        long until = batch.end() + LAG_MILLIS;
        return firstSkewMillis <= until
                && (mayBeCutOffFromStore(batch.node(), batch.start(), until)
                        || slowBatches.stream()
                                .anyMatch(slow -> slow.overlaps(batch.start() - LAG_MILLIS, batch.end())));
    }

    /** Considers outages towards every node, because any node can be a store or a relay on the path to a store. */
    private boolean mayBeCutOffFromStore(String node, long from, long to) {
        return history.nodes().stream().anyMatch(other -> outages.mayBeDelayed(node, other, from, to));
    }

    private void check(Subscriber subscriber) {
        NavigableMap<Long, AckedMessages> byTime = acknowledgedBefore(subscriber);
        List<Event<Delivered>> deliveries = subscriber.deliveries();
        for (int position = 0; position < deliveries.size(); position++) {
            Event<Delivered> delivery = deliveries.get(position);
            if (mayBeCutOffFromStore(subscriber.node(), subscriber.opened().start(), delivery.end())) {
                return;
            }
            Event<Published> later = checkedBatches.get(delivery.fact().batch());
            Map.Entry<Long, AckedMessages> before = later == null ? null : byTime.lowerEntry(later.start());
            if (later != null && before != null) {
                AckedMessages earlier = before.getValue();
                findings.countChecks(Promise.T6, earlier.count() - 1);
                findings.always(
                        Promise.T6,
                        earlier.position() < position,
                        () -> "a replay on " + subscriber.node() + " delivered batch "
                                + later.fact().batch() + " before batch "
                                + earlier.batch().fact().batch() + ", which was stored before it was published",
                        earlier.batch(),
                        later,
                        subscriber.opened(),
                        delivery);
            }
        }
    }

    /** Maps each acknowledgement time before the subscription opened to all messages acknowledged by that time. */
    private NavigableMap<Long, AckedMessages> acknowledgedBefore(Subscriber subscriber) {
        Map<Message, Integer> positions = new HashMap<>();
        List<Event<Delivered>> deliveries = subscriber.deliveries();
        for (int position = 0; position < deliveries.size(); position++) {
            Delivered message = deliveries.get(position).fact();
            positions.putIfAbsent(new Message(message.batch(), message.index()), position);
        }
        List<Event<Published>> batches = checkedBatches.values().stream()
                .filter(batch -> subscriber.covers(batch.fact().topic())
                        && batch.end() < subscriber.opened().start())
                .sorted(Comparator.comparingLong(Event::end))
                .toList();
        NavigableMap<Long, AckedMessages> byTime = new TreeMap<>();
        AckedMessages ackedSoFar = null;
        for (Event<Published> batch : batches) {
            for (int index = 0; index < batch.fact().acknowledged(); index++) {
                Integer position = positions.get(new Message(batch.fact().batch(), index));
                // A message that has become a gap is checked by Promise.T4 instead.
                if (position == null && isGap(subscriber, batch, index)) {
                    continue;
                }
                AckedMessages current = new AckedMessages(1, position == null ? Integer.MAX_VALUE : position, batch);
                AckedMessages replayedLast =
                        ackedSoFar == null || current.position() > ackedSoFar.position() ? current : ackedSoFar;
                ackedSoFar = new AckedMessages(
                        ackedSoFar == null ? 1 : ackedSoFar.count() + 1, replayedLast.position(), replayedLast.batch());
                byTime.put(batch.end(), ackedSoFar);
            }
        }
        return byTime;
    }

    private static boolean isGap(Subscriber subscriber, Event<Published> batch, int index) {
        return subscriber
                .findGap(
                        publisher -> publisher.startsWith(batch.node() + "#"),
                        batch.fact().firstNumber() + index)
                .isPresent();
    }
}
