package dev.banyan.tree.planned;

import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.BuilderState;
import dev.banyan.tree.protocol.Member;
import java.util.random.RandomGenerator;

/** The state shared by the components of {@link Planned}. */
final class PlanState extends BuilderState {
    final Member member;
    final PlannedSettings settings;
    final Vivaldi vivaldi;
    final Counters counters = new Counters();

    PlanState(Member member, PlannedSettings settings, RandomGenerator random) {
        super(member.id(), random);
        this.member = member;
        this.settings = settings;
        this.vivaldi = new Vivaldi(random);
    }

    /** The counters that {@link PlannedStats} reports and describes. */
    static final class Counters {
        long malformed;
        long outdated;
        long implausible;
        long beyondLimit;
        int unplaced;
        long plans;
        long placesSent;
    }
}
