package dev.banyan.tree.nice;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The state machine of one member of a NICE hierarchy. It runs the timers, and dispatches each {@link Input} to the
 * other classes of this package. The protocol pauses while the tree is idle ({@link Input.IdleChanged}).
 */
public final class Nice implements TreeProtocol {
    private static final int JOIN_FAILURES_BEFORE_FOUNDING = 3;

    /** After idling, joins are spread over this many times as long as heartbeats, as a join opens many connections. */
    private static final int JOIN_SPREAD_FACTOR = 10;

    private final NiceState state;
    private final NiceLimits limits;
    private final Join join;
    private final Rendezvous rendezvous;
    private final HeartBeats heartBeats;
    private final Resize resize;
    private final Refinement refinement;
    private final Leadership leadership;
    private final NiceFailureDetector failureDetector;
    private final Offers offers;
    private boolean started;
    private boolean hasLeft;
    private long nextBeatNanos = NEVER;
    private long resumeGraceEndsNanos = Long.MIN_VALUE;
    /** The cached earliest timer. Recomputing it after every message would cost more than handling most messages. */
    private long wakeNanos = NEVER;
    /** Whether {@link #wakeNanos} is still valid after the {@link Input} that is being handled. */
    private boolean timersUnchanged;

    /**
     * Creates a member. It stays inactive until it receives a non-empty list of contacts.
     *
     * @param random the only source of randomness; seeded by the caller
     */
    public Nice(NodeId self, NiceSettings settings, RandomGenerator random) {
        state = new NiceState(self, settings, random);
        limits = settings.limits();
        join = new Join(state);
        rendezvous = new Rendezvous(state, join);
        heartBeats = new HeartBeats(state, join);
        resize = new Resize(state, join, heartBeats, rendezvous);
        refinement = new Refinement(state);
        leadership = new Leadership(state, join, heartBeats, refinement, rendezvous);
        failureDetector = new NiceFailureDetector(state, join, resize, leadership);
        offers = new Offers(state);
    }

    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        if (hasLeft) {
            return List.of();
        }
        state.now = nowNanos;
        timersUnchanged = false;
        switch (input) {
            case Input.Received received -> received(received.from(), received.message());
            case Input.Tick _ -> runDueTimers();
            case Input.RttMeasured measured ->
                state.peers.find(measured.peer()).ifPresent(peer -> state.recordRtt(peer, measured.rttNanos()));
            case Input.ContactsChanged changed -> contactsChanged(changed.oldestFirst());
            case Input.LinkClosed closed -> linkClosed(closed.peer(), closed.processGone());
            case Input.IdleChanged changed -> idleChanged(changed.idle());
            case Input.LeaveRequested _ -> leave();
            default -> {} // irrelevant to this builder
        }
        if (state.offersDue) {
            offers.emitIfChanged();
        }
        if (!timersUnchanged) {
            wakeNanos = started && !hasLeft ? earliestTimer() : NEVER;
        }
        return state.takeEffects();
    }

    @Override
    public long nextWakeNanos() {
        return wakeNanos;
    }

    private long earliestTimer() {
        long wake = Math.min(state.idle ? NEVER : nextBeatNanos, join.wakeNanos());
        wake = Math.min(wake, rendezvous.wakeNanos());
        wake = Math.min(wake, heartBeats.wakeNanos());
        return Math.min(wake, failureDetector.wakeNanos());
    }

    /** The clusters this member is in, layer 0 first; for snapshots and tests. */
    public List<ClusterRoster> clusters() {
        return state.layers.stream().map(Cluster::roster).toList();
    }

    NiceState.Counters counters() {
        return state.counters;
    }

    private void contactsChanged(List<NodeId> contacts) {
        boolean sameRendezvous = !state.contacts.isEmpty()
                && !contacts.isEmpty()
                && state.contacts.getFirst().equals(contacts.getFirst());
        state.contacts = contacts;
        if (!started && !contacts.isEmpty()) {
            started = true;
            nextBeatNanos = state.now + (long) (state.random.nextDouble() * state.settings.beatNanos());
            if (!state.isRendezvous()) {
                join.start(0, List.of());
            }
        }
        if (state.isRendezvous() && state.layers.isEmpty() && (!sameRendezvous || contacts.size() == 1)) {
            createFirstCluster();
        }
        if (!sameRendezvous) {
            rendezvous.rendezvousChanged();
        }
        runDueTimers();
    }

    private void createFirstCluster() {
        join.stop();
        state.layers.add(new Cluster(state, 0, state.self, 0, List.of()));
        rendezvous.pollNow();
    }

    private void runDueTimers() {
        if (!started) {
            return;
        }
        if (state.isRendezvous() && state.layers.isEmpty() && join.failures() >= JOIN_FAILURES_BEFORE_FOUNDING) {
            // All others join through this member, and its own joins keep failing, so it founds a cluster.
            createFirstCluster();
        }
        if (!state.idle && state.now >= nextBeatNanos) {
            runPeriodicTasks();
        }
        failureDetector.tick();
        join.tick();
        rendezvous.tick();
        heartBeats.sendDueAnnouncements();
    }

    private void runPeriodicTasks() {
        long lateNanos = state.now - nextBeatNanos;
        state.overload.resetIfQuiet(state.now);
        if (lateNanos > state.settings.beatNanos()) {
            state.overload.add(state.now);
        }
        if (lateNanos > 2 * state.settings.beatNanos() || state.now < resumeGraceEndsNanos) {
            failureDetector.restartTimeouts();
        }
        nextBeatNanos = state.now + state.jittered(state.settings.beatNanos());
        state.peers.startBeat(state.layers);
        failureDetector.checkTimeouts();
        resize.checkSizes();
        if (state.overload.factor() == 1) {
            // Under overload, round-trip times measure queues instead of distances, and restructuring would add load.
            leadership.transferIfWorthwhile();
            refinement.seekNearerLeader();
        }
        heartBeats.sendRound();
        state.offersDue = true;
    }

    private void received(NodeId from, TreeMessage message) {
        if (!(message instanceof NiceMessage nice) || !started || from.equals(state.self)) {
            return;
        }
        if (nice.isValid(limits)) {
            dispatch(from, nice);
            timersUnchanged &= state.now < wakeNanos;
            if (!timersUnchanged) {
                runDueTimers();
            }
        } else {
            state.counters.malformed++;
        }
    }

    private void dispatch(NodeId from, NiceMessage message) {
        switch (message) {
            case NiceMessage.HeartBeat beat -> {
                heartBeats.onHeartBeat(from, beat.pulse());
                timersUnchanged = true;
            }
            case NiceMessage.LeaderHeartBeat beat -> timersUnchanged = leadership.onLeaderHeartBeat(from, beat);
            case NiceMessage.Probe probe -> {
                state.send(from, new NiceMessage.ProbeReply(probe.nonce()));
                timersUnchanged = true;
            }
            case NiceMessage.ProbeReply reply -> onProbeReply(from, reply);
            case NiceMessage.Query query -> rendezvous.onQuery(from, query);
            case NiceMessage.QueryReply reply -> join.onQueryReply(from, reply);
            case NiceMessage.JoinCluster request -> resize.onJoinCluster(from, request);
            case NiceMessage.JoinRefused refused -> onJoinRefused(from, refused);
            case NiceMessage.NotMember notice -> failureDetector.onNotMember(from, notice.layer());
            case NiceMessage.Remove remove -> failureDetector.onMemberLeft(from, remove.layer());
            case NiceMessage.LeaderTransfer transfer -> leadership.onLeaderTransfer(from, transfer);
            case NiceMessage.MergeRequest request -> resize.onMergeRequest(from, request);
            case NiceMessage.MergeInvite invite -> resize.onMergeInvite(from, invite);
            case NiceMessage.PollRendezvous poll -> rendezvous.onPoll(from, poll);
            case NiceMessage.PollReply reply -> rendezvous.onPollReply(from, reply);
        }
    }

    private void linkClosed(NodeId peer, boolean processGone) {
        if (processGone && !peer.equals(state.self)) {
            rendezvous.forget(peer);
            failureDetector.onDead(peer);
            runDueTimers();
        }
    }

    private void idleChanged(boolean idle) {
        boolean resumes = state.idle && !idle && started;
        state.idle = idle;
        if (resumes) {
            // Delay the first heartbeat randomly, so that the members do not all reconnect at once and delay
            // application data. The delay is at most the peer timeout, so that a member that has just joined does not
            // consider this member dead.
            long spreadNanos = state.settings.peerTimeoutBeats() * state.settings.beatNanos();
            nextBeatNanos = state.now + (long) (state.random.nextDouble() * spreadNanos);
            // Suspect no peer for a while, because peers resume at different times and have to reconnect.
            resumeGraceEndsNanos = state.now + 2 * spreadNanos;
            failureDetector.restartTimeouts();
            heartBeats.resume();
            join.resume(JOIN_SPREAD_FACTOR * spreadNanos);
            rendezvous.pollNow();
        }
    }

    private void leave() {
        leadership.leaveLayersFrom(0);
        hasLeft = true;
    }

    private void onProbeReply(NodeId from, NiceMessage.ProbeReply message) {
        state.peers
                .find(from)
                .filter(peer -> peer.probeSentNanos >= 0 && peer.probeNonce == message.nonce())
                .ifPresentOrElse(
                        peer -> {
                            peer.gone = false;
                            state.recordRtt(peer, state.now - peer.probeSentNanos);
                            peer.probeSentNanos = -1;
                            timersUnchanged = !join.isActive();
                            join.onProbeReply(from);
                        },
                        () -> state.counters.outdated++);
    }

    private void onJoinRefused(NodeId from, NiceMessage.JoinRefused message) {
        refinement.onRefused(from, message.layer());
        join.onRefused(from, message);
    }
}
