package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.BuilderPeer;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The state machine of one member of a Narada mesh. It dispatches inputs to the other classes of this package. */
public final class Narada implements TreeProtocol {
    private final MeshState state;
    private final Routing routing;
    private final Mesh mesh;
    private final Refreshes refreshes;
    private final Improvement improvement;
    private final MeshFailureDetector failureDetector;
    private final Repair repair;
    private boolean started;
    private long nextRefreshNanos = NEVER;
    private long leaveCompletesNanos = NEVER;

    /**
     * Creates a member that does not start until it receives a non-empty list of contacts.
     *
     * @param random the only source of randomness; seeded by the caller
     */
    public Narada(NodeId self, NaradaSettings settings, RandomGenerator random) {
        state = new MeshState(self, settings, random);
        routing = new Routing(state);
        mesh = new Mesh(state, routing);
        refreshes = new Refreshes(state, mesh);
        improvement = new Improvement(state, mesh, routing);
        failureDetector = new MeshFailureDetector(state, mesh);
        repair = new Repair(state, mesh);
    }

    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        state.now = nowNanos;
        if (hasLeft()) {
            return List.of();
        }
        switch (input) {
            case Input.Received received -> received(received.from(), received.message());
            case Input.Tick _ -> runDueTimers();
            case Input.RttMeasured measured -> rttMeasured(measured);
            case Input.ContactsChanged changed -> contactsChanged(changed.oldestFirst());
            case Input.LinkClosed closed -> linkClosed(closed.peer(), closed.processGone());
            case Input.LeaveRequested _ -> leave();
            default -> {} // irrelevant to this builder
        }
        recomputeRoutesIfStale();
        if (state.offersDue && !state.leaving) {
            offerCandidates();
        }
        return state.takeEffects();
    }

    @Override
    public long nextWakeNanos() {
        if (!started || hasLeft()) {
            return NEVER;
        }
        long wake = Math.min(nextRefreshNanos, state.earlyRefreshNanos);
        if (state.leaving) {
            return Math.min(wake, leaveCompletesNanos);
        }
        wake = Math.min(wake, mesh.wakeNanos());
        wake = Math.min(wake, improvement.wakeNanos());
        return Math.min(wake, failureDetector.wakeNanos());
    }

    /** The mesh as this member sees it now; for simulations and tests. */
    public MeshView view() {
        return MeshView.of(state);
    }

    /** Returns the number of links, excluding those to leaving members; at most {@link NaradaSettings#MAX_DEGREE}. */
    public int degree() {
        return state.degree();
    }

    /** Returns the known live members, including this member, in ascending order. */
    public List<NodeId> members() {
        return Stream.of(state.members.listed())
                .filter(KnownMember::isLiving)
                .map(member -> member.id)
                .toList();
    }

    MeshState.Counters counters() {
        return state.counters;
    }

    /** Offers the neighbours and then the other members as candidate parents, each group nearest first. */
    private void offerCandidates() {
        state.offersDue = false;
        List<KnownMember> candidates = new ArrayList<>();
        List<KnownMember> others = new ArrayList<>();
        for (KnownMember member : state.members.listed()) {
            if (member.isLiving() && member != state.members.self() && member.roundTripNanos() > 0) {
                (state.neighbour(member) == null ? others : candidates).add(member);
            }
        }
        candidates.sort(BuilderPeer.NEAREST_FIRST);
        others.sort(BuilderPeer.NEAREST_FIRST);
        candidates.addAll(others);
        // There may be no candidates while this member has no links. Keep the previous offer in that case.
        if (!candidates.isEmpty()) {
            state.offer(candidates);
        }
    }

    private boolean hasLeft() {
        return state.leaving && state.now >= leaveCompletesNanos;
    }

    private void recomputeRoutesIfStale() {
        if (state.routesStale) {
            routing.recompute();
        }
    }

    private void contactsChanged(List<NodeId> contacts) {
        state.contacts = contacts;
        if (!started && !contacts.isEmpty()) {
            started = true;
            state.members.self().lastAliveNanos = state.now;
            nextRefreshNanos = state.now + (long) (state.random.nextDouble() * state.settings.refreshNanos());
            improvement.start();
        }
        if (state.degree() < NaradaSettings.MIN_DEGREE) {
            mesh.scheduleLinkSearch();
        }
        runDueTimers();
    }

    private void runDueTimers() {
        if (!started) {
            return;
        }
        if (!state.leaving) {
            failureDetector.tick();
            mesh.tick();
            improvement.tick();
        }
        boolean isPeriodicRefreshDue = state.now >= nextRefreshNanos;
        if (isPeriodicRefreshDue) {
            runPeriodicTasks();
        }
        if (isPeriodicRefreshDue || state.now >= state.earlyRefreshNanos) {
            recomputeRoutesIfStale();
            refreshes.sendToNeighbours();
        }
    }

    private void runPeriodicTasks() {
        if (state.now - nextRefreshNanos > 2 * state.settings.refreshNanos()) {
            repair.restartTimeouts();
        }
        nextRefreshNanos = state.now + state.jittered(state.settings.refreshNanos());
        state.members.expireTombstones();
        state.members.invalidateList();
        if (!state.leaving) {
            repair.checkSuspects();
        }
        state.routesStale = true;
        state.offersDue = true;
    }

    private void received(NodeId from, TreeMessage message) {
        if (!(message instanceof MeshMessage meshMessage) || !started || from.equals(state.self)) {
            return;
        }
        // Allow twice the member limit, because a member list also names the members that have just left.
        if (meshMessage.isValid(2 * state.settings.memberLimit())) {
            dispatch(from, meshMessage);
            runDueTimers();
        } else {
            state.counters.malformed++;
        }
    }

    private void dispatch(NodeId from, MeshMessage message) {
        switch (message) {
            case MeshMessage.Refresh refresh -> onRefresh(from, refresh);
            case MeshMessage.LinkRequest request -> mesh.onRequest(from, request.purpose());
            case MeshMessage.LinkReply reply -> mesh.onReply(from, reply);
            case MeshMessage.Unlink _ -> mesh.onUnlink(from);
            case MeshMessage.Probe probe -> onProbe(from, probe);
            case MeshMessage.ProbeReply reply -> onProbeReply(from, reply);
        }
    }

    private void linkClosed(NodeId peer, boolean processGone) {
        KnownMember member = state.members.find(peer);
        if (processGone && member != null && !peer.equals(state.self)) {
            failureDetector.onDead(member);
            runDueTimers();
        }
    }

    private void leave() {
        if (state.leaving) {
            return;
        }
        recomputeRoutesIfStale();
        state.leaving = true;
        leaveCompletesNanos = state.now + NaradaSettings.LEAVE_LINGER.toNanos();
        refreshes.sendToNeighbours();
    }

    private void onRefresh(NodeId from, MeshMessage.Refresh message) {
        refreshes.onRefresh(from, message);
        KnownMember member = state.members.find(from);
        if (member != null) {
            failureDetector.onAlive(member);
        }
    }

    private void onProbe(NodeId from, MeshMessage.Probe message) {
        recomputeRoutesIfStale();
        List<NodeId> memberIds = new ArrayList<>();
        List<Integer> costs = new ArrayList<>();
        if (message.withCosts()) {
            boolean hasSameMemberList = message.digest() == state.members.digest();
            for (KnownMember member : state.members.listed()) {
                if (!hasSameMemberList) {
                    memberIds.add(member.id);
                }
                costs.add(member.routeCost);
            }
        }
        state.send(
                from,
                new MeshMessage.ProbeReply(message.nonce(), state.degree(), state.members.digest(), memberIds, costs));
    }

    private void onProbeReply(NodeId from, MeshMessage.ProbeReply message) {
        KnownMember member = state.members.find(from);
        if (member == null || member.probeSentNanos == NEVER || member.probeNonce != message.nonce()) {
            return;
        }
        state.recordRtt(member, state.now - member.probeSentNanos);
        member.probeSentNanos = NEVER;
        state.members.heardFrom(from);
        failureDetector.onAlive(member);
        recomputeRoutesIfStale();
        improvement.onRouteCosts(member, message);
    }

    private void rttMeasured(Input.RttMeasured input) {
        KnownMember member = state.members.find(input.peer());
        if (member != null) {
            state.recordRtt(member, input.rttNanos());
        }
    }
}
