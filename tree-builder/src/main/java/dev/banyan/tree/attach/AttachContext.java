package dev.banyan.tree.attach;

import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The state that the components of an {@link Attachment} share, including the time and effects of the current input.
 */
final class AttachContext {
    /** This node's advertised description; replaced when its site, rank, fan-out or connectivity changes. */
    Member self;

    final AttachSettings settings;
    final RandomGenerator random;

    /** Turns signs of overload, such as late responses and late timers, into the factor for {@link #extendedNanos}. */
    final FalseAlarms overload = new FalseAlarms();

    /** Whether this node is short of CPU time. It then probes only a few peers, and takes the first free slot that it finds. */
    boolean starved;

    /** Whether a running transfer suspends voluntary moves. A node behind NAT may still seek a local parent. */
    boolean movesHeld;

    /** When {@link #starved} last became false. */
    long recoveredNanos = Long.MIN_VALUE;

    private long nowNanos;
    private final Effects<Effect> effects = new Effects<>();

    AttachContext(Member self, AttachSettings settings, RandomGenerator random) {
        this.self = self;
        this.settings = settings;
        this.random = random;
    }

    NodeId id() {
        return self.id();
    }

    Site site() {
        return self.siteOrNone();
    }

    /** Whether this node is behind NAT and a peer in the given site is outside its local network. */
    boolean isBehindNatFor(Optional<Site> peerSite) {
        return self.isBehindNatFor(peerSite.orElse(Site.NONE));
    }

    long now() {
        return nowNanos;
    }

    void beginInput(long now) {
        nowNanos = Math.max(nowNanos, now);
    }

    /** Whether the current input has produced no effects so far. */
    boolean hasNoEffects() {
        return effects.isEmpty();
    }

    List<Effect> takeEffects() {
        return effects.take();
    }

    void send(NodeId to, AttachMessage message) {
        effects.add(new Effect.Send(to, message));
    }

    void sendOnLink(NodeId to, TreeMessage message) {
        effects.add(new Effect.SendOnLink(to, message));
    }

    void publish(TreeEvent event) {
        effects.add(new Effect.Emit(event));
    }

    void addEffect(Effect effect) {
        effects.add(effect);
    }

    /** Returns a timeout or a pause in nanoseconds, extended while this node or its peers are overloaded. */
    long extendedNanos(Duration baseDuration) {
        return (starved ? FalseAlarms.FACTOR_MAX : overload.factor()) * baseDuration.toNanos();
    }

    /** Returns the period with a random jitter of up to 25 % either way, so that members do not act in step. */
    long jittered(long periodNanos) {
        long quarter = Math.max(1, periodNanos / 4);
        return periodNanos - quarter + random.nextLong(2 * quarter);
    }
}
