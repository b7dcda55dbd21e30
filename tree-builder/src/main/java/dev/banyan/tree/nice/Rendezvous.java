package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/**
 * Merges separate {@link Nice} hierarchies after a partition. The top leader of each hierarchy polls the group's oldest member, the
 * <em>rendezvous</em>, except while it is joining a cluster or paused. The rendezvous registers the best top leader and names it in each
 * response. The best is the one with the highest layer, then the largest term, then the smallest ID. Any other top leader joins that
 * leader's hierarchy with all its clusters. The order is total, so two leaders never yield to each other. While the rendezvous does not
 * respond, the next oldest member stands in. This class both sends and answers the polls.
 *
 * <p>A member that is asked for the top cluster redirects the query to the registered top leader. If there is none, or
 * it is the asked or the asking member, the asked member answers if it is a top leader itself, and otherwise redirects
 * to the leader of its own highest cluster. A new rendezvous therefore needs no prior state.
 */
final class Rendezvous {
    /** How many of the oldest contacts (known members) are tried as the rendezvous, since some may have failed. */
    private static final int MAX_STAND_INS = 8;

    private final NiceState state;
    private final Join join;
    private NodeId registeredLeader;
    private int registeredLayer = -1;
    private long registeredTerm;
    private long registeredUntilNanos;
    private long nextPollNanos = NiceState.NEVER;
    /** The index in the contacts of the member that stands in for the rendezvous; 0 for the rendezvous itself. */
    private int standInIndex;

    private boolean pollAnswered = true;

    Rendezvous(NiceState state, Join join) {
        this.state = state;
        this.join = join;
        this.registeredLeader = state.self;
        this.registeredUntilNanos = Long.MIN_VALUE;
    }

    long wakeNanos() {
        return isPolling() ? nextPollNanos : NiceState.NEVER;
    }

    /** Makes a poll due now. It is sent only while {@link #isPolling} is true. */
    void pollNow() {
        nextPollNanos = state.now;
        pollAnswered = true;
    }

    /** Restarts polling after a different member has become the oldest. */
    void rendezvousChanged() {
        standInIndex = 0;
        pollNow();
    }

    /** Expires the registration of the top leader if that leader is the given dead member. */
    void forget(NodeId dead) {
        if (registeredLeader.equals(dead)) {
            registeredUntilNanos = Long.MIN_VALUE;
        }
    }

    void tick() {
        if (!isPolling() || state.now < nextPollNanos) {
            return;
        }
        nextPollNanos =
                state.now + state.jittered(state.settings.rendezvousPoll().toNanos());
        if (state.contacts.isEmpty()) {
            return;
        }
        if (!pollAnswered) {
            standInIndex = (standInIndex + 1) % Math.min(MAX_STAND_INS, state.contacts.size());
        }
        Cluster top = state.layers.get(state.topLayer());
        NodeId polled = pollTarget();
        if (polled.equals(state.self)) {
            pollAnswered = true;
            register(state.self, top.layer, top.term);
            onTopLeaderNamed(registeredLeader);
        } else {
            pollAnswered = false;
            state.send(polled, new NiceMessage.PollRendezvous(top.layer, top.term));
        }
        if (standInIndex > 0) {
            // Also poll the actual rendezvous, or both sides of a healed partition would keep their stand-ins.
            state.send(state.contacts.getFirst(), new NiceMessage.PollRendezvous(top.layer, top.term));
        }
    }

    void onPoll(NodeId from, NiceMessage.PollRendezvous poll) {
        register(from, poll.layer(), poll.term());
        state.send(from, new NiceMessage.PollReply(registeredLeader, registeredLayer));
    }

    void onPollReply(NodeId from, NiceMessage.PollReply reply) {
        boolean fromRendezvous = state.rendezvous().filter(from::equals).isPresent();
        if (fromRendezvous || from.equals(pollTarget())) {
            pollAnswered = true;
            standInIndex = fromRendezvous ? 0 : standInIndex;
            onTopLeaderNamed(reply.top());
        } else {
            state.counters.outdated++;
        }
    }

    void onQuery(NodeId from, NiceMessage.Query query) {
        if (query.layer() == NiceMessage.TOP) {
            answerTopQuery(from, query);
        } else if (state.leads(query.layer())) {
            answer(from, query.nonce(), state.layers.get(query.layer()));
        } else if (!state.layers.isEmpty()) {
            int knownLayer = Math.min(query.layer(), state.topLayer());
            redirect(from, query, state.layers.get(knownLayer).leader);
        }
    }

    private void answerTopQuery(NodeId from, NiceMessage.Query query) {
        boolean registeredElsewhere = isRegistrationValid() && !registeredLeader.equals(state.self);
        if (registeredElsewhere && !registeredLeader.equals(from)) {
            redirect(from, query, registeredLeader);
        } else if (state.isTopLeader()) {
            answer(from, query.nonce(), state.layers.get(state.topLayer()));
        } else if (!state.layers.isEmpty()) {
            redirect(from, query, state.layers.get(state.topLayer()).leader);
        }
    }

    private NodeId pollTarget() {
        return standInIndex < state.contacts.size() ? state.contacts.get(standInIndex) : state.self;
    }

    private void answer(NodeId to, int nonce, Cluster cluster) {
        state.send(to, new NiceMessage.QueryReply(nonce, cluster.layer, state.self, cluster.members()));
    }

    private void redirect(NodeId to, NiceMessage.Query query, NodeId leader) {
        state.send(to, new NiceMessage.QueryReply(query.nonce(), query.layer(), leader, List.of()));
    }

    private boolean isPolling() {
        return state.isTopLeader() && !join.isActive() && !state.idle;
    }

    private boolean isRegistrationValid() {
        return state.now < registeredUntilNanos;
    }

    private void register(NodeId node, int layer, long term) {
        boolean better = layer > registeredLayer
                || (layer == registeredLayer && term > registeredTerm)
                || (layer == registeredLayer && term == registeredTerm && node.compareTo(registeredLeader) < 0);
        if (!isRegistrationValid() || node.equals(registeredLeader) || better) {
            registeredLeader = node;
            registeredLayer = layer;
            registeredTerm = term;
            long pollIntervalNanos = state.settings.rendezvousPoll().toNanos();
            registeredUntilNanos = state.now + pollIntervalNanos * 2 + pollIntervalNanos / 2;
        }
    }

    private void onTopLeaderNamed(NodeId top) {
        if (!state.isTopLeader()) {
            return;
        }
        if (top.equals(state.self)) {
            join.stop();
        } else if (join.isActive()) {
            join.onTopLeaderKnown(top);
        } else {
            joinHierarchyOf(top);
        }
    }

    /** Joins the hierarchy of a better top leader, after discarding the top layers in which this member is alone. */
    private void joinHierarchyOf(NodeId top) {
        while (!state.layers.isEmpty() && state.layers.get(state.topLayer()).size() == 1) {
            state.dropLayersFrom(state.topLayer());
        }
        join.startWalkFrom(state.layers.size(), top);
    }
}
