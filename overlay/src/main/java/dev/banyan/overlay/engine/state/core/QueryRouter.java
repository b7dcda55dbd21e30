package dev.banyan.overlay.engine.state.core;

import dev.banyan.overlay.base.BoundedMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Broadcasts queries along the tree, and aggregates the responses on the reverse path. The local responder runs once per
 * query, however often the query is retried. Each attempt is called a wave.
 */
public final class QueryRouter {
    /** The maximum number of open waves. Further waves are not passed on, and end here without any response. */
    private static final int OPEN_WAVES_MAX = 1000;
    /** The number of recent queries for which this member keeps its response. */
    private static final int SEEN_MAX = 1000;
    /** The number of ended queries whose IDs are kept, so that a wave delayed by a lossy link is not run again. */
    private static final int ENDED_MAX = 4096;
    /** This member's response is kept for this long after its query's timeout. */
    private static final long RESPONSE_RETENTION_NANOS = 10_000_000_000L;
    /** Responses are forwarded in batches, at most this often. */
    private static final long FORWARD_INTERVAL_NANOS = 20_000_000L;
    /**
     * Subtracted from the timeout at each hop, so that a query cannot travel around a cycle forever. No larger margin
     * is needed: a relay forwards responses as they arrive, so it need not time out before the querying member does.
     */
    private static final long HOP_MILLIS = 1;

    private record WaveId(long id, int number) {}

    private static final class OpenWave {
        final WaveId wave;
        /** The neighbour from which the wave came; null if this node is the asker. */
        final @Nullable Neighbour upstream;

        final long endNanos;
        /** The links whose last response has not arrived. */
        final TreeSet<Integer> awaitedLinks = new TreeSet<>();

        final List<StateMessage.Answer> gathered = new ArrayList<>();
        boolean awaitsOwnResponse;
        long nextForwardNanos;

        OpenWave(WaveId wave, @Nullable Neighbour upstream, long endNanos) {
            this.wave = wave;
            this.upstream = upstream;
            this.endNanos = endNanos;
        }
    }

    /** This member's state of one query, across its waves. */
    private static final class SeenQuery {
        final long endNanos;
        int lastWave = -1;
        boolean ownResponseRequested;
        /** This member's response; null until the local responder has finished. */
        StateMessage.@Nullable Answer answer;

        SeenQuery(long endNanos) {
            this.endNanos = endNanos;
        }
    }

    private final String self;
    private final Collection<Neighbour> neighbours;
    private final int batchBytes;
    private final StateActions actions;
    private final PendingQueries ownQueries;
    private final LinkedHashMap<WaveId, OpenWave> openWaves = new LinkedHashMap<>();
    /** By query ID. Also detects a wave that arrives twice, as it can while the tree has a transient cycle. */
    private final LinkedHashMap<Long, SeenQuery> seenQueries = new LinkedHashMap<>();

    private final Set<Long> endedQueryIds = BoundedMap.newSet(ENDED_MAX);

    QueryRouter(String self, Collection<Neighbour> neighbours, int batchBytes, StateActions actions) {
        this.self = self;
        this.neighbours = neighbours;
        this.batchBytes = batchBytes;
        this.actions = actions;
        this.ownQueries = new PendingQueries(actions);
    }

    /**
     * Sends a query to its recipients, which may include this node. Responses go to {@link StateActions}.
     *
     * @param members the names of the expected responders; the query ends early once all have responded
     */
    public void ask(long nowNanos, StateMessage.Asked question, Collection<String> members) {
        ownQueries.begin(nowNanos, question, members);
        route(nowNanos, question, null);
    }

    /** @param upstream null if this node asks */
    void route(long nowNanos, StateMessage.Asked question, @Nullable Neighbour upstream) {
        WaveId wave = new WaveId(question.id(), question.wave());
        long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.max(0, question.atMostMillis()));
        SeenQuery query = findOrAddQuery(question.id(), nowNanos, endNanos);
        if (query == null || question.wave() <= query.lastWave || openWaves.size() >= OPEN_WAVES_MAX) {
            forwardResponses(nowNanos, wave, upstream, List.of(), true);
            return;
        }
        query.lastWave = question.wave();
        OpenWave openWave = new OpenWave(wave, upstream, endNanos);
        openWaves.put(wave, openWave);
        long remainingMillis = question.atMostMillis() - HOP_MILLIS;
        boolean toRoot = question.topic().startsWith(StateMessage.Asked.TO_ROOT_PREFIX);
        for (Neighbour neighbour : neighbours) {
            if (neighbour != upstream && remainingMillis > 0 && (neighbour.isParent || !toRoot)) {
                openWave.awaitedLinks.add(neighbour.link);
                actions.send(neighbour.link, question.withTimeout(remainingMillis));
            }
        }
        if (question.to().isEmpty() || question.to().contains(self)) {
            requestOwnResponse(openWave, query, question);
        }
        forwardIfDue(openWave, nowNanos);
    }

    /** Returns the state of a query, creating it if necessary; null if the query has ended. Also evicts old queries. */
    private @Nullable SeenQuery findOrAddQuery(long id, long nowNanos, long endNanos) {
        seenQueries.entrySet().removeIf(entry -> {
            boolean isOver = nowNanos - entry.getValue().endNanos > RESPONSE_RETENTION_NANOS;
            if (isOver) {
                endedQueryIds.add(entry.getKey());
            }
            return isOver;
        });
        if (endedQueryIds.contains(id)) {
            return null;
        }
        SeenQuery query = seenQueries.computeIfAbsent(id, _ -> new SeenQuery(endNanos));
        if (seenQueries.size() > SEEN_MAX) {
            long oldest = seenQueries.keySet().iterator().next();
            seenQueries.remove(oldest);
            endedQueryIds.add(oldest);
        }
        return query;
    }

    private void requestOwnResponse(OpenWave openWave, SeenQuery query, StateMessage.Asked question) {
        if (query.answer != null) {
            openWave.gathered.add(query.answer);
            return;
        }
        openWave.awaitsOwnResponse = true;
        if (!query.ownResponseRequested) {
            query.ownResponseRequested = true;
            actions.queryReceived(question);
        }
    }

    /** Accepts this node's response to {@link StateActions#queryReceived}: a value, a failure, or neither if there is no responder. */
    public void submitOwnResponse(long nowNanos, long id, Optional<Value> value, Optional<String> failure) {
        SeenQuery query = seenQueries.get(id);
        if (query == null || query.answer != null) {
            return;
        }
        StateMessage.Answer answer = new StateMessage.Answer(self, value, failure);
        query.answer = answer;
        for (OpenWave openWave : List.copyOf(openWaves.values())) {
            if (openWave.wave.id() == id && openWave.awaitsOwnResponse) {
                openWave.awaitsOwnResponse = false;
                openWave.gathered.add(answer);
                forwardIfDue(openWave, nowNanos);
            }
        }
    }

    void responsesReceived(long nowNanos, int link, StateMessage.Answers message) {
        OpenWave openWave = openWaves.get(new WaveId(message.id(), message.wave()));
        if (openWave != null && openWave.awaitedLinks.contains(link)) {
            // The asker accepts its own response without a signature. That response never arrives over a link, so drop
            // any that does as a forgery.
            message.answers().stream()
                    .filter(answer ->
                            openWave.upstream != null || !answer.member().equals(self))
                    .forEach(openWave.gathered::add);
            if (message.last()) {
                openWave.awaitedLinks.remove(link);
            }
            forwardIfDue(openWave, nowNanos);
        }
    }

    /** Accepts the result of {@link StateActions#verifyResponses}: the authentic responses. */
    public void verified(long nowNanos, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        ownQueries.acceptResponses(nowNanos, id, answers, waveOver);
    }

    void linkClosed(long nowNanos, int link) {
        for (OpenWave openWave : List.copyOf(openWaves.values())) {
            if (openWave.upstream != null && openWave.upstream.link == link) {
                openWaves.remove(openWave.wave);
            } else if (openWave.awaitedLinks.remove(link)) {
                forwardIfDue(openWave, nowNanos);
            }
        }
    }

    void tick(long nowNanos) {
        List.copyOf(openWaves.values()).forEach(openWave -> forwardIfDue(openWave, nowNanos));
        ownQueries.takeRetries(nowNanos).forEach(question -> route(nowNanos, question, null));
    }

    long nextWakeNanos() {
        long next = ownQueries.nextWakeNanos();
        for (OpenWave openWave : openWaves.values()) {
            next = Math.min(
                    next,
                    openWave.gathered.isEmpty()
                            ? openWave.endNanos
                            : Math.min(openWave.endNanos, openWave.nextForwardNanos));
        }
        return next;
    }

    private void forwardIfDue(OpenWave openWave, long nowNanos) {
        boolean last =
                (!openWave.awaitsOwnResponse && openWave.awaitedLinks.isEmpty()) || nowNanos >= openWave.endNanos;
        if (last) {
            openWaves.remove(openWave.wave);
        }
        if (last || (!openWave.gathered.isEmpty() && nowNanos >= openWave.nextForwardNanos)) {
            openWave.nextForwardNanos = nowNanos + FORWARD_INTERVAL_NANOS;
            List<StateMessage.Answer> gathered = List.copyOf(openWave.gathered);
            openWave.gathered.clear();
            forwardResponses(nowNanos, openWave.wave, openWave.upstream, gathered, last);
        }
    }

    private void forwardResponses(
            long nowNanos,
            WaveId wave,
            @Nullable Neighbour upstream,
            List<StateMessage.Answer> gathered,
            boolean last) {
        if (upstream == null) {
            ownQueries.responsesReceived(nowNanos, wave.id(), gathered, last);
            return;
        }
        List<StateMessage.Answer> batch = new ArrayList<>();
        int bytes = 0;
        for (StateMessage.Answer answer : gathered) {
            int more = answer.wireBytes();
            if (!batch.isEmpty() && bytes + more > batchBytes) {
                actions.send(upstream.link, new StateMessage.Answers(wave.id(), wave.number(), batch, false));
                batch.clear();
                bytes = 0;
            }
            batch.add(answer);
            bytes += more;
        }
        actions.send(upstream.link, new StateMessage.Answers(wave.id(), wave.number(), batch, last));
    }
}
