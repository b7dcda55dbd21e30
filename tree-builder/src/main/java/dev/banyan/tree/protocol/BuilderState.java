package dev.banyan.tree.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Base class for the state that the components of a tree builder share, including its pending effects. */
public abstract class BuilderState {
    public static final long NEVER = TreeProtocol.NEVER;

    /** The maximum number of candidate parents in one {@link #offer}. */
    public static final int CANDIDATE_LIMIT = 24;

    public final NodeId self;
    public final RandomGenerator random;

    /** The members that the membership service lists, which need not be all members. */
    public List<NodeId> contacts = List.of();

    /** The time of the current input, in nanoseconds. */
    public long now;

    /** Whether the candidate parents may have changed since the last offer. */
    public boolean offersDue;

    private final Effects<Effect> effects = new Effects<>();
    private List<BuilderPeer> offered = List.of();

    protected BuilderState(NodeId self, RandomGenerator random) {
        this.self = self;
        this.random = random;
    }

    /** Sends a message by mail, unless it is addressed to this member. */
    public final void send(NodeId to, TreeMessage message) {
        if (!to.equals(self)) {
            effects.add(new Effect.Send(to, message));
        }
    }

    /** Publishes an event. */
    public final void emit(TreeEvent event) {
        effects.add(new Effect.Emit(event));
    }

    /**
     * Takes the first {@link #CANDIDATE_LIMIT} peers, and offers them as candidate parents, nearest first. Does nothing
     * unless the set has changed since the last offer, or a round-trip time has changed by more than a tenth.
     */
    public final void offer(List<? extends BuilderPeer> peers) {
        List<? extends BuilderPeer> chosen = peers.size() > CANDIDATE_LIMIT ? peers.subList(0, CANDIDATE_LIMIT) : peers;
        if (!differsFromLastOffer(chosen)) {
            return;
        }
        offered.forEach(peer -> peer.offeredRttNanos = 0);
        offered = new ArrayList<>(chosen);
        offered.sort(BuilderPeer.NEAREST_FIRST);
        List<Candidate> candidates = new ArrayList<>(offered.size());
        for (BuilderPeer peer : offered) {
            peer.offeredRttNanos = peer.roundTripNanos();
            candidates.add(new Candidate(peer.id, peer.offeredRttNanos));
        }
        effects.add(new Effect.OfferCandidates(candidates));
    }

    private boolean differsFromLastOffer(List<? extends BuilderPeer> peers) {
        for (BuilderPeer peer : peers) {
            if (!peer.isOffered()
                    || Math.abs(peer.roundTripNanos() - peer.offeredRttNanos) > peer.offeredRttNanos / 10) {
                return true;
            }
        }
        return peers.size() != offered.size();
    }

    /** Removes and returns the pending effects. */
    public final List<Effect> takeEffects() {
        return effects.take();
    }

    /** Multiplies the duration by a random factor of 0.9 to 1.1, so that the timers of members do not synchronise. */
    public final long jittered(long nanos) {
        return nanos - nanos / 10 + (long) (random.nextDouble() * (nanos / 5.0));
    }
}
