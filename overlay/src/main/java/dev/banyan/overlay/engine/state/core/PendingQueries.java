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
 * The questions of this node. A member that moves to another place in the tree may miss a question, or lose its answer on the way. So those that are
 * missing are asked again, in another wave: soon when all others have answered, else after half of the time that is left. A wave costs every
 * member two messages, so a large or busy tree gets fewer waves: none starts while responses keep arriving, and the pause before a wave is at least
 * as long as the previous wave took.
 */
final class PendingQueries {
    /** Before the second wave, if nothing more is to come from the first. Doubles with each, since members that have died do not answer. */
    private static final long PAUSE_NANOS = 50_000_000L;
    /** A wave is still making progress for this long after a new response. */
    private static final long PROGRESS_NANOS = 200_000_000L;
    /** With less time left nobody is asked again. */
    private static final long LEAST_NANOS = 100_000_000L;
    /** Of the names in a message. Where more are missing, all are asked, and say again what they have said. */
    private static final int NAMES_CHARS_MAX = 10_000;

    private static final class Inquiry {
        final StateMessage.Asked question;
        final long endNanos;
        final TreeSet<String> missing;
        final TreeSet<String> answered = new TreeSet<>();
        int waves = 1;
        long waveStartNanos;
        long againNanos;
        boolean waveOver;

        Inquiry(StateMessage.Asked question, Collection<String> members, long nowNanos) {
            this.question = question;
            this.endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(question.atMostMillis());
            this.missing = new TreeSet<>(members);
            this.waveStartNanos = nowNanos;
            this.againNanos = halfTime(nowNanos);
        }

        long halfTime(long nowNanos) {
            return nowNanos + (endNanos - nowNanos) / 2;
        }

        long nextWakeNanos() {
            return missing.isEmpty() || endNanos - againNanos < LEAST_NANOS ? endNanos : againNanos;
        }

        boolean isOver(long nowNanos) {
            return nowNanos >= endNanos || (waveOver && missing.isEmpty());
        }
    }

    private final StateActions actions;
    private final LinkedHashMap<Long, Inquiry> open = new LinkedHashMap<>();

    PendingQueries(StateActions actions) {
        this.actions = actions;
    }

    /** @param members who is expected to answer; others may */
    void begin(long nowNanos, StateMessage.Asked question, Collection<String> members) {
        open.put(question.id(), new Inquiry(question, members, nowNanos));
    }

    /** Counts responses, or has them verified first, so that a forged one leaves its member missing. */
    void arrived(long nowNanos, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        Inquiry inquiry = open.get(id);
        if (inquiry != null && inquiry.question.wantsSignatures()) {
            actions.verifyAnswers(id, answers, waveOver);
        } else {
            answers(nowNanos, id, answers, waveOver);
        }
    }

    /** @param waveOver nothing more comes in answer to one of the waves */
    void answers(long nowNanos, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        Inquiry inquiry = open.get(id);
        if (inquiry == null) {
            return;
        }
        List<StateMessage.Answer> news = new ArrayList<>();
        for (StateMessage.Answer answer : answers) {
            if (inquiry.answered.add(answer.member())) {
                inquiry.missing.remove(answer.member());
                news.add(answer);
            }
        }
        if (waveOver) {
            inquiry.waveOver = true;
            long pauseNanos =
                    Math.max(Backoff.doubled(PAUSE_NANOS, inquiry.waves - 1), nowNanos - inquiry.waveStartNanos);
            inquiry.againNanos = Math.min(inquiry.againNanos, nowNanos + pauseNanos);
        } else if (!news.isEmpty()) {
            inquiry.againNanos = Math.max(inquiry.againNanos, nowNanos + PROGRESS_NANOS);
        }
        tell(inquiry, news, nowNanos);
    }

    private void tell(Inquiry inquiry, List<StateMessage.Answer> news, long nowNanos) {
        boolean over = inquiry.isOver(nowNanos);
        if (over) {
            open.remove(inquiry.question.id());
        }
        if (over || !news.isEmpty()) {
            actions.questionAnswered(inquiry.question.id(), news, over);
        }
    }

    /** Ends what is over, and returns what is to be asked once more. */
    List<StateMessage.Asked> takeAgain(long nowNanos) {
        List<StateMessage.Asked> again = new ArrayList<>();
        for (Inquiry inquiry : List.copyOf(open.values())) {
            tell(inquiry, List.of(), nowNanos);
            if (!inquiry.isOver(nowNanos) && inquiry.nextWakeNanos() <= nowNanos) {
                again.add(inquiry.question.again(inquiry.waves++, left(inquiry, nowNanos), names(inquiry)));
                inquiry.waveStartNanos = nowNanos;
                inquiry.againNanos = inquiry.halfTime(nowNanos);
            }
        }
        return again;
    }

    private static long left(Inquiry inquiry, long nowNanos) {
        return TimeUnit.NANOSECONDS.toMillis(inquiry.endNanos - nowNanos);
    }

    private static List<String> names(Inquiry inquiry) {
        int chars = inquiry.missing.stream().mapToInt(String::length).sum();
        return chars > NAMES_CHARS_MAX ? inquiry.question.to() : List.copyOf(inquiry.missing);
    }

    long nextWakeNanos() {
        return open.values().stream().mapToLong(Inquiry::nextWakeNanos).min().orElse(TreeProtocol.NEVER);
    }
}
