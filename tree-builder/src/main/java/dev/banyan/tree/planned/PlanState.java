package dev.banyan.tree.planned;

import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.random.RandomGenerator;

/** The state shared by the components of {@link Planned}, including the current time and the pending effects. */
final class PlanState {
    static final long NEVER = TreeProtocol.NEVER;

    final Member member;
    final NodeId self;
    final PlannedSettings settings;
    final RandomGenerator random;
    final Vivaldi vivaldi;
    final Counters counters = new Counters();

    /** The contacts, which need not include every member. */
    List<NodeId> contacts = List.of();

    long now;
    boolean offersDue;

    private final Effects<Effect> effects = new Effects<>();

    PlanState(Member member, PlannedSettings settings, RandomGenerator random) {
        this.member = member;
        this.self = member.id();
        this.settings = settings;
        this.random = random;
        this.vivaldi = new Vivaldi(random);
    }

    /** The counters behind {@link PlannedStats}. */
    static final class Counters {
        long malformed;
        long outdated;
        long unbelievable;
        long beyondLimit;
        int unplaced;
        long plans;
        long placesTold;
    }

    void send(NodeId to, PlanMessage message) {
        emit(new Effect.Send(to, message));
    }

    void emit(Effect effect) {
        effects.add(effect);
    }

    List<Effect> takeEffects() {
        return effects.take();
    }

    /** Returns a random 0.9 to 1.1 times the duration, so that the timers of members do not synchronise. */
    long jittered(long nanos) {
        return nanos - nanos / 10 + (long) (random.nextDouble() * (nanos / 5.0));
    }
}
