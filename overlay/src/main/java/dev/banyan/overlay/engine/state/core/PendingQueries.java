package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Tracks and retries this node's queries, because a member that changes its parent may miss a query or lose its
 * response. Each attempt is a wave. The next wave starts a pause after the previous one has ended, or halfway from the
 * previous wave's start to the query's deadline if that is earlier. A wave costs every member two messages, so no wave
 * starts while responses keep arriving, and the pause is at least as long as the previous wave took.
 */
final class PendingQueries {
    /** The pause after the first wave has ended. It doubles with each wave, because dead members never respond. */
    private static final long FIRST_PAUSE_NANOS = 50_000_000L;
    /** After a new response to an unfinished wave, the next wave waits at least this long. */
    private static final long WAIT_AFTER_RESPONSE_NANOS = 200_000_000L;
    /** No wave starts with less time left than this. */
    private static final long RETRY_MARGIN_NANOS = 100_000_000L;
    /** If the total length of the missing members' names exceeds this, a wave addresses all original recipients again. */
    private static final int NAMES_CHARS_MAX = 10_000;

    private static final class PendingQuery {
        final StateMessage.Asked question;
        final long deadlineNanos;
        final TreeSet<String> missing;
        final TreeSet<String> answered = new TreeSet<>();
        int waveCount = 1;
        long waveStartNanos;
        long retryNanos;
        boolean hasAnyWaveEnded;

        PendingQuery(StateMessage.Asked question, Collection<String> members, long nowNanos) {
            this.question = question;
            this.deadlineNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(question.atMostMillis());
            this.missing = new TreeSet<>(members);
            this.waveStartNanos = nowNanos;
            this.retryNanos = halfwayToDeadline(nowNanos);
        }

        long halfwayToDeadline(long nowNanos) {
            return nowNanos + (deadlineNanos - nowNanos) / 2;
        }

        long nextWakeNanos() {
            return missing.isEmpty() || deadlineNanos - retryNanos < RETRY_MARGIN_NANOS ? deadlineNanos : retryNanos;
        }

        boolean isOver(long nowNanos) {
            return nowNanos >= deadlineNanos || (hasAnyWaveEnded && missing.isEmpty());
        }
    }

    private final StateActions actions;
    private final LinkedHashMap<Long, PendingQuery> queriesById = new LinkedHashMap<>();

    PendingQueries(StateActions actions) {
        this.actions = actions;
    }

    /** @param members the members that are expected to respond; others may respond too */
    void begin(long nowNanos, StateMessage.Asked question, Collection<String> members) {
        queriesById.put(question.id(), new PendingQuery(question, members, nowNanos));
    }

    /** Accepts responses. Signed responses are verified first, so that a member whose response was forged is asked again. */
    void responsesReceived(long nowNanos, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        PendingQuery query = queriesById.get(id);
        if (query != null && query.question.wantsSignatures()) {
            actions.verifyResponses(id, answers, waveOver);
        } else {
            acceptResponses(nowNanos, id, answers, waveOver);
        }
    }

    /** Records and delivers responses that need no further verification. {@code waveOver} marks the last responses to a wave. */
    void acceptResponses(long nowNanos, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        PendingQuery query = queriesById.get(id);
        if (query == null) {
            return;
        }
        List<StateMessage.Answer> fresh = new ArrayList<>();
        for (StateMessage.Answer answer : answers) {
            if (query.answered.add(answer.member())) {
                query.missing.remove(answer.member());
                fresh.add(answer);
            }
        }
        if (waveOver) {
            query.hasAnyWaveEnded = true;
            long pauseNanos =
                    Math.max(Backoff.doubled(FIRST_PAUSE_NANOS, query.waveCount - 1), nowNanos - query.waveStartNanos);
            query.retryNanos = Math.min(query.retryNanos, nowNanos + pauseNanos);
        } else if (!fresh.isEmpty()) {
            query.retryNanos = Math.max(query.retryNanos, nowNanos + WAIT_AFTER_RESPONSE_NANOS);
        }
        reportAndRemoveIfOver(query, fresh, nowNanos);
    }

    private void reportAndRemoveIfOver(PendingQuery query, List<StateMessage.Answer> fresh, long nowNanos) {
        boolean over = query.isOver(nowNanos);
        if (over) {
            queriesById.remove(query.question.id());
        }
        if (over || !fresh.isEmpty()) {
            actions.responsesReceived(query.question.id(), fresh, over);
        }
    }

    /** Ends the queries that are complete or have timed out, and returns the waves that are due. */
    List<StateMessage.Asked> takeRetries(long nowNanos) {
        List<StateMessage.Asked> retries = new ArrayList<>();
        for (PendingQuery query : List.copyOf(queriesById.values())) {
            reportAndRemoveIfOver(query, List.of(), nowNanos);
            if (!query.isOver(nowNanos) && query.nextWakeNanos() <= nowNanos) {
                retries.add(query.question.laterWave(
                        query.waveCount++, remainingMillis(query, nowNanos), recipients(query)));
                query.waveStartNanos = nowNanos;
                query.retryNanos = query.halfwayToDeadline(nowNanos);
            }
        }
        return retries;
    }

    private static long remainingMillis(PendingQuery query, long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(query.deadlineNanos - nowNanos);
    }

    private static List<String> recipients(PendingQuery query) {
        int chars = query.missing.stream().mapToInt(String::length).sum();
        return chars > NAMES_CHARS_MAX ? query.question.to() : List.copyOf(query.missing);
    }

    long nextWakeNanos() {
        return queriesById.values().stream()
                .mapToLong(PendingQuery::nextWakeNanos)
                .min()
                .orElse(TreeProtocol.NEVER);
    }
}
