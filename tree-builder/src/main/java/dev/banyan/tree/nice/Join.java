package dev.banyan.tree.nice;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Makes this member join a {@link Nice} cluster: in layer 0 if it is new, or in the next higher layer if it has become a leader. The
 * join first tries the leaders that the caller suggests (hints), and then <em>walks</em> down the hierarchy from the top leader. In each
 * layer, the walk probes the members of the current cluster, and descends into the cluster that the first responder leads.
 *
 * <p>To find the top leader, a walk asks the {@link Rendezvous}. Every second walk asks a random member instead, in case the
 * rendezvous has failed, and the rendezvous itself always asks a random member. A failed walk is repeated after a pause: indefinitely
 * in layer 0, and {@link #LEADER_RETRIES_MAX} times in a higher layer.
 */
final class Join {
    private static final int MAX_BACKOFF_DOUBLINGS = 3;
    /** After this many retries, a leader gives up and is a top leader, until the rendezvous names a better one. */
    private static final int LEADER_RETRIES_MAX = 3;

    /** {@code ASKING} awaits a query's reply, {@code ENTERING} awaits admission, {@code PAUSED} awaits a retry. */
    private enum Step {
        IDLE,
        ASKING_RENDEZVOUS,
        ASKING,
        PROBING,
        ENTERING,
        PAUSED
    }

    private final NiceState state;
    private final Deque<NodeId> hints = new ArrayDeque<>();
    private Step step = Step.IDLE;
    private int layer;
    private NodeId asked;
    private int askedLayer;
    private int nonce;
    private int hops;
    private int failures;
    private List<NodeId> probed = List.of();
    private int probedLayer;
    private long deadlineNanos = NiceState.NEVER;

    Join(NiceState state) {
        this.state = state;
        this.asked = state.self;
    }

    boolean isActive() {
        return step != Step.IDLE;
    }

    /** Whether a join of the given layer is in progress and still needed. */
    boolean isJoining(int wantedLayer) {
        return isActive() && layer == wantedLayer && isNeeded();
    }

    /** Returns the number of consecutive failed attempts of the current join. */
    int failures() {
        return isActive() ? failures : 0;
    }

    long wakeNanos() {
        return state.idle ? NiceState.NEVER : deadlineNanos;
    }

    /** Starts or restarts a join that tries the hinted leaders in turn, and then walks. */
    void start(int targetLayer, List<NodeId> hinted) {
        layer = targetLayer;
        failures = 0;
        hints.clear();
        for (NodeId hint : hinted) {
            if (!hint.equals(state.self)) {
                hints.add(hint);
            }
        }
        tryNextHintOrWalk();
    }

    /** Starts or restarts a join with the given cluster as the hint: its leader first, then its other members. */
    void start(int targetLayer, Optional<ClusterRoster> hintedCluster) {
        List<NodeId> hinted = new ArrayList<>();
        hintedCluster.ifPresent(roster -> {
            hinted.add(roster.leader());
            roster.members().stream().filter(id -> !id.equals(roster.leader())).forEach(hinted::add);
        });
        start(targetLayer, hinted);
    }

    /** Starts or restarts a join with a walk from the given top leader. */
    void startWalkFrom(int targetLayer, NodeId topLeader) {
        layer = targetLayer;
        failures = 0;
        hops = 0;
        hints.clear();
        sendQuery(topLeader, NiceMessage.TOP);
    }

    void stop() {
        step = Step.IDLE;
        deadlineNanos = NiceState.NEVER;
        hints.clear();
    }

    void tick() {
        if (!isActive()) {
            return;
        }
        if (!isNeeded()) {
            stop();
        } else if (state.now >= deadlineNanos && !state.idle) {
            if (step == Step.PAUSED) {
                tryNextHintOrWalk();
            } else {
                attemptFailed();
            }
        }
    }

    void onQueryReply(NodeId from, NiceMessage.QueryReply reply) {
        if (step == Step.PAUSED && reply.nonce() == nonce && from.equals(asked)) {
            // A late response is a sign of overload, but using it is cheaper than another walk.
            state.overload.add(state.now);
            step = Step.ASKING;
        }
        if (step != Step.ASKING || reply.nonce() != nonce || !from.equals(asked)) {
            state.counters.outdated++;
        } else if (reply.members().isEmpty()) {
            followRedirect(reply.leader());
        } else if (reply.layer() == layer || reply.layer() == layer - 1) {
            requestAdmission(reply.leader());
        } else if (reply.layer() < layer) {
            // The responder's hierarchy has too few layers. Its top leader must join this member's hierarchy instead.
            attemptFailed();
        } else {
            probeAll(reply.members(), reply.layer());
        }
    }

    void onProbeReply(NodeId from) {
        if (step == Step.PROBING && probed.contains(from)) {
            probed = List.of();
            if (probedLayer - 1 == layer) {
                requestAdmission(from);
            } else {
                sendQuery(from, probedLayer - 1);
            }
        }
    }

    void onRefused(NodeId from, NiceMessage.JoinRefused refusal) {
        if (step == Step.ENTERING && from.equals(asked) && refusal.layer() == layer) {
            if (refusal.leader().isPresent()) {
                NodeId leader = refusal.leader().get();
                if (!leader.equals(state.self) && hops++ < maxHops()) {
                    requestAdmission(leader);
                    return;
                }
            }
            attemptFailed();
        }
    }

    /** Continues the join at the top leader that the rendezvous has named. That leader must not be this member. */
    void onTopLeaderKnown(NodeId top) {
        if (step == Step.ASKING_RENDEZVOUS) {
            sendQuery(top, NiceMessage.TOP);
        }
    }

    /** Whether this member is not yet in the target layer and, unless that is layer 0, leads a cluster just below. */
    private boolean isNeeded() {
        return state.layers.size() == layer && (layer == 0 || state.leads(layer - 1));
    }

    /** Ends an idle period. Delays the join by up to {@code spreadNanos}, because many members resume at once. */
    void resume(long spreadNanos) {
        if (isActive()) {
            deadlineNanos = Math.max(deadlineNanos, state.now + (long) (state.random.nextDouble() * spreadNanos));
        }
    }

    private void tryNextHintOrWalk() {
        hops = 0;
        if (state.idle) {
            // Wait until the tree is no longer idle. Leaders do not check their cluster sizes meanwhile, so a cluster
            // that admitted members would never split. A node that is short of CPU time also counts as idle, and a walk
            // would add to its load.
            step = Step.PAUSED;
            deadlineNanos = state.now;
        } else if (hints.isEmpty()) {
            walk();
        } else {
            requestAdmission(hints.remove());
        }
    }

    private void walk() {
        Optional<NodeId> rendezvous = state.rendezvous();
        boolean avoidRendezvous = failures % 2 == 1 && state.contacts.size() > 1;
        if (avoidRendezvous || rendezvous.isEmpty() || rendezvous.get().equals(state.self)) {
            if (state.contacts.isEmpty()) {
                attemptFailed();
            } else {
                sendQuery(state.contacts.get(state.random.nextInt(state.contacts.size())), NiceMessage.TOP);
            }
        } else if (layer == 0) {
            sendQuery(rendezvous.get(), NiceMessage.TOP);
        } else {
            step = Step.ASKING_RENDEZVOUS;
            startTimeout();
            state.send(rendezvous.get(), new NiceMessage.PollRendezvous(layer - 1, state.layers.get(layer - 1).term));
        }
    }

    private void followRedirect(NodeId to) {
        if (to.equals(state.self) && layer > 0) {
            // The redirects lead back here, so the queried node considers this member the top leader.
            stop();
        } else if (to.equals(state.self) || hops++ >= maxHops()) {
            attemptFailed();
        } else {
            sendQuery(to, askedLayer);
        }
    }

    private void sendQuery(NodeId peer, int ofLayer) {
        if (peer.equals(state.self)) {
            attemptFailed();
            return;
        }
        step = Step.ASKING;
        asked = peer;
        askedLayer = ofLayer;
        nonce = state.nextNonce();
        startTimeout();
        state.send(peer, new NiceMessage.Query(nonce, ofLayer));
    }

    private void probeAll(List<NodeId> members, int ofLayer) {
        step = Step.PROBING;
        probed = members;
        probedLayer = ofLayer;
        startTimeout();
        for (NodeId member : members) {
            state.probe(state.peers.getOrAdd(member));
        }
    }

    private void requestAdmission(NodeId leader) {
        if (leader.equals(state.self)) {
            attemptFailed();
            return;
        }
        step = Step.ENTERING;
        asked = leader;
        startTimeout();
        state.send(leader, new NiceMessage.JoinCluster(layer));
    }

    private void startTimeout() {
        deadlineNanos = state.now + state.queryTimeoutNanos();
    }

    private void attemptFailed() {
        if (!hints.isEmpty()) {
            tryNextHintOrWalk();
            return;
        }
        if (layer > 0 && failures >= LEADER_RETRIES_MAX) {
            stop();
            return;
        }
        long basePauseNanos = state.queryTimeoutNanos() / 4;
        long pause = Backoff.doubled(basePauseNanos, Math.min(failures, MAX_BACKOFF_DOUBLINGS));
        failures++;
        step = Step.PAUSED;
        deadlineNanos = state.now + pause / 2 + (long) (state.random.nextDouble() * pause);
    }

    private int maxHops() {
        return NiceSettings.MAX_LAYERS + 4;
    }
}
