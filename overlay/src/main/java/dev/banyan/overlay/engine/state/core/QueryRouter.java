package dev.banyan.overlay.engine.state.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Questions to all members on their way from link to link, and the answers on their way back. Each member gathers those from beyond it. A question
 * may come several times, in waves; its application hears it once.
 */
final class QueryRouter {
    /** Waves that are open at a time. To others this member brings no answer. */
    private static final int OPEN_MAX = 1000;
    /** Questions that were heard last, with the answers of this member. */
    private static final int HEARD_MAX = 1000;
    /** The IDs of earlier queries, by which a copy that a lossy link has delayed is still recognised. */
    private static final int OVER_MAX = 4096;
    /** How long after the end of a query this member's response is kept. */
    private static final long LATE_NANOS = 10_000_000_000L;
    /** Answers that come after others are gathered so long. */
    private static final long GATHER_NANOS = 20_000_000L;
    /**
     * Subtracted from the timeout at each hop, only to bound the path of a query in a cycle. Responses are forwarded as they arrive, so a relay
     * need not time out before the querying member does.
     */
    private static final long HOP_MILLIS = 1;

    private record Wave(long id, int number) {}

    /** One wave at this member. */
    private static final class Open {
        final Wave wave;
        /** Who has asked; null if this node has. */
        final @Nullable Neighbour asker;

        final long endNanos;
        /** Links beyond which some may not have answered. */
        final TreeSet<Integer> waiting = new TreeSet<>();

        final List<StateMessage.Answer> gathered = new ArrayList<>();
        boolean waitsForHost;
        long nextNanos;

        Open(Wave wave, @Nullable Neighbour asker, long endNanos) {
            this.wave = wave;
            this.asker = asker;
            this.endNanos = endNanos;
        }
    }

    /** What this member makes of one question. */
    private static final class Heard {
        final long endNanos;
        int lastWave = -1;
        boolean askedHost;
        /** Null as long as the host has not answered. */
        StateMessage.@Nullable Answer answer;

        Heard(long endNanos) {
            this.endNanos = endNanos;
        }
    }

    private final String self;
    private final int messageBytes;
    private final StateActions actions;
    private final PendingQueries inquiries;
    private final LinkedHashMap<Wave, Open> open = new LinkedHashMap<>();
    /** A tree may have a cycle for a moment. */
    private final LinkedHashMap<Long, Heard> heard = new LinkedHashMap<>();

    private final LinkedHashSet<Long> over = new LinkedHashSet<>();

    QueryRouter(String self, int messageBytes, StateActions actions) {
        this.self = self;
        this.messageBytes = messageBytes;
        this.actions = actions;
        this.inquiries = new PendingQueries(actions);
    }

    /**
     * This node asks.
     *
     * @param members who is expected to answer
     */
    void ask(long nowNanos, StateMessage.Asked question, Collection<String> members, Collection<Neighbour> neighbours) {
        inquiries.begin(nowNanos, question, members);
        hear(nowNanos, question, null, neighbours);
    }

    /** @param asker null if this node asks */
    void hear(long nowNanos, StateMessage.Asked question, @Nullable Neighbour asker, Collection<Neighbour> neighbours) {
        Wave wave = new Wave(question.id(), question.wave());
        long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(Math.max(0, question.atMostMillis()));
        Heard known = heard(question.id(), nowNanos, endNanos);
        if (known == null || question.wave() <= known.lastWave || open.size() >= OPEN_MAX) {
            tell(nowNanos, wave, asker, List.of(), true);
            return;
        }
        known.lastWave = question.wave();
        Open here = new Open(wave, asker, endNanos);
        open.put(wave, here);
        long left = question.atMostMillis() - HOP_MILLIS;
        boolean toRoot = question.topic().startsWith(StateMessage.Asked.TO_ROOT);
        for (Neighbour neighbour : neighbours) {
            if (neighbour != asker && left > 0 && (neighbour.isParent || !toRoot)) {
                here.waiting.add(neighbour.link);
                actions.send(neighbour.link, question.within(left));
            }
        }
        if (question.to().isEmpty() || question.to().contains(self)) {
            askHost(here, known, question);
        }
        look(here, nowNanos);
    }

    /** Returns null if the query is over. */
    private @Nullable Heard heard(long id, long nowNanos, long endNanos) {
        heard.entrySet().removeIf(former -> {
            boolean isOver = nowNanos - former.getValue().endNanos > LATE_NANOS;
            if (isOver) {
                rememberOver(former.getKey());
            }
            return isOver;
        });
        if (over.contains(id)) {
            return null;
        }
        Heard known = heard.computeIfAbsent(id, missing -> new Heard(endNanos));
        if (heard.size() > HEARD_MAX) {
            long oldest = heard.keySet().iterator().next();
            heard.remove(oldest);
            rememberOver(oldest);
        }
        return known;
    }

    private void rememberOver(long id) {
        over.add(id);
        if (over.size() > OVER_MAX) {
            over.remove(over.iterator().next());
        }
    }

    private void askHost(Open here, Heard known, StateMessage.Asked question) {
        if (known.answer != null) {
            here.gathered.add(known.answer);
            return;
        }
        here.waitsForHost = true;
        if (!known.askedHost) {
            known.askedHost = true;
            actions.questionAsked(question);
        }
    }

    /** This node has answered. */
    void answered(long nowNanos, long id, Optional<Value> value, Optional<String> failure) {
        Heard known = heard.get(id);
        if (known == null || known.answer != null) {
            return;
        }
        StateMessage.Answer answer = new StateMessage.Answer(self, value, failure);
        known.answer = answer;
        for (Open here : List.copyOf(open.values())) {
            if (here.wave.id() == id && here.waitsForHost) {
                here.waitsForHost = false;
                here.gathered.add(answer);
                look(here, nowNanos);
            }
        }
    }

    void answers(long nowNanos, int link, StateMessage.Answers message) {
        Open here = open.get(new Wave(message.id(), message.wave()));
        if (here != null && here.waiting.contains(link)) {
            // This node's own response never arrives over a link, so it needs no signature.
            message.answers().stream()
                    .filter(answer -> here.asker != null || !answer.member().equals(self))
                    .forEach(here.gathered::add);
            if (message.last()) {
                here.waiting.remove(link);
            }
            look(here, nowNanos);
        }
    }

    void verified(long nowNanos, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        inquiries.answers(nowNanos, id, answers, waveOver);
    }

    void linkClosed(long nowNanos, int link) {
        for (Open here : List.copyOf(open.values())) {
            if (here.asker != null && here.asker.link == link) {
                open.remove(here.wave);
            } else if (here.waiting.remove(link)) {
                look(here, nowNanos);
            }
        }
    }

    void tick(long nowNanos, Collection<Neighbour> neighbours) {
        List.copyOf(open.values()).forEach(here -> look(here, nowNanos));
        inquiries.takeAgain(nowNanos).forEach(question -> hear(nowNanos, question, null, neighbours));
    }

    long nextWakeNanos() {
        long next = inquiries.nextWakeNanos();
        for (Open here : open.values()) {
            next = Math.min(next, here.gathered.isEmpty() ? here.endNanos : Math.min(here.endNanos, here.nextNanos));
        }
        return next;
    }

    private void look(Open here, long nowNanos) {
        boolean last = (!here.waitsForHost && here.waiting.isEmpty()) || nowNanos >= here.endNanos;
        if (last) {
            open.remove(here.wave);
        }
        if (last || (!here.gathered.isEmpty() && nowNanos >= here.nextNanos)) {
            here.nextNanos = nowNanos + GATHER_NANOS;
            List<StateMessage.Answer> gathered = List.copyOf(here.gathered);
            here.gathered.clear();
            tell(nowNanos, here.wave, here.asker, gathered, last);
        }
    }

    private void tell(
            long nowNanos, Wave wave, @Nullable Neighbour asker, List<StateMessage.Answer> gathered, boolean last) {
        if (asker == null) {
            inquiries.arrived(nowNanos, wave.id(), gathered, last);
            return;
        }
        List<StateMessage.Answer> some = new ArrayList<>();
        int bytes = 0;
        for (StateMessage.Answer answer : gathered) {
            int more = answer.wireBytes();
            if (!some.isEmpty() && bytes + more > messageBytes) {
                actions.send(asker.link, new StateMessage.Answers(wave.id(), wave.number(), some, false));
                some.clear();
                bytes = 0;
            }
            some.add(answer);
            bytes += more;
        }
        actions.send(asker.link, new StateMessage.Answers(wave.id(), wave.number(), some, last));
    }
}
