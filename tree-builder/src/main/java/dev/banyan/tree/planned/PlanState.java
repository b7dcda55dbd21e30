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

    /** Counts of events since the start, which show tests what a member has done without sending a message. */
    static final class Counters {
        /** Messages ignored because they contain an invalid value or size. */
        long malformed;
        /** Messages ignored because they do not match the current state. */
        long outdated;
        /** Network coordinates of peers that were rejected as implausible. */
        long implausible;
        /** Heartbeats refused because the roster had reached the member limit. */
        long beyondLimit;
        /** Plans that this member computed. */
        long plans;
    }
}
