package dev.banyan.tree.nice;

import dev.banyan.tree.config.Section;
import java.time.Duration;

/**
 * Settings of {@link Nice}, from {@code banyan.tree.nice}.
 *
 * @param heartbeatInterval the mean interval between a member's heartbeats, with 10% jitter
 * @param peerTimeoutBeats the silence, in heartbeat intervals, after which a peer is considered dead; 2..20
 * @param queryTimeout the timeout for the response to a probe, and to each request during a join or a move
 * @param rendezvousPoll the interval at which a top leader polls the {@link Rendezvous} to discover other top leaders
 * @param moveMinGain the minimum gain in round-trip time that justifies moving to another cluster or changing the leader
 */
public record NiceSettings(
        Duration heartbeatInterval,
        int peerTimeoutBeats,
        Duration queryTimeout,
        Duration rendezvousPoll,
        Duration moveMinGain) {

    /**
     * Clusters hold k..3k-1 members. This is the paper's value. A larger k gives fewer layers, but more heartbeats and
     * more candidate parents.
     */
    public static final int K = 3;

    /** One in this many heartbeats is full. A larger value saves traffic, but resends a lost member list later. */
    static final int FULL_BEAT_EVERY = 5;

    /** The maximum number of layers, as in the OverSim simulator. */
    static final int MAX_LAYERS = 10;

    /** The size at which a cluster refuses further joins, and the maximum length of a member list in a message. */
    static final int MAX_CLUSTER_SIZE = 48;

    /** Reads and checks the section {@code banyan.tree.nice}. */
    public static NiceSettings from(Section s) {
        return new NiceSettings(
                // The paper uses 5 s. A shorter interval detects failures sooner, but causes more control traffic.
                s.positiveDuration("heartbeat-interval", Duration.ofSeconds(1)),
                // This default comes from the NICE implementation in the OverSim simulator.
                s.intBetween(2, 20, "peer-timeout-beats", 3),
                s.positiveDuration("query-timeout", Duration.ofSeconds(1)),
                // A shorter interval heals partitions sooner. OverSim uses 30 s.
                s.positiveDuration("rendezvous-poll", Duration.ofSeconds(5)),
                s.duration("move-min-gain", Duration.ofMillis(2)));
    }

    /** Returns the largest cluster size that does not cause a split. */
    int maxRegularSize() {
        return 3 * K - 1;
    }

    long beatNanos() {
        return heartbeatInterval.toNanos();
    }

    /** Returns the silence after which a peer is considered dead, including half a beat for jitter. */
    long peerTimeoutNanos() {
        return beatNanos() * peerTimeoutBeats + beatNanos() / 2;
    }

    /** Returns the peer timeout between two non-leaders, which might skip all but the full heartbeats to each other. */
    long nonLeaderTimeoutNanos() {
        return peerTimeoutNanos() + (FULL_BEAT_EVERY - 1) * beatNanos();
    }

    NiceLimits limits() {
        return new NiceLimits(MAX_LAYERS, MAX_CLUSTER_SIZE);
    }
}
