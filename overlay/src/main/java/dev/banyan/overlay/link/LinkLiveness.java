package dev.banyan.overlay.link;

import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.latency.RttEstimate;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides when a link pings, is suspect and is dead. A pure core: time comes in with every call, decisions go out; the
 * socket's handler and the simulator both run it. One per end of a link, used by one thread.
 *
 * <p>Silence is counted in bytes, not in frames, so that one long frame over a slow line is no silence. Any byte from
 * the peer answers the question whether it lives; pings only make sure that there is one.
 *
 * <p>A host that was itself stopped (garbage collection, a suspended process) comes back with the peer's bytes still
 * unread in the kernel. So the time by which {@link #due} is called late does not count as the peer's silence.
 *
 * <p>A congested link becomes suspect as soon as any other, but is closed later: see {@link #path} and {@link #heardElsewhere}.
 *
 * <p>Times are in nanoseconds of one monotonic clock and never decrease.
 */
public final class LinkLiveness {
    /** What the host must do. */
    public enum Action {
        /** Send a ping that carries the time given to {@link #due}, and report it with {@link #sent}. */
        PING,
        /** Send a pong that carries {@link #UNSOLICITED}, and report it with {@link #sent}. Only on an idle link. */
        KEEP_ALIVE,
        /** Tell the owner that the peer may be gone. */
        SUSPECT,
        /** Tell the owner that the peer is back. */
        RECOVER,
        /** Close the link; the last action. */
        GIVE_UP
    }

    /** The time in a pong that answers no ping. It shows that the sender is alive, and needs no response. */
    public static final long UNSOLICITED = Long.MIN_VALUE;

    /** The time in a pong by which a node announces that it is short of CPU time. Only from version 5 on. */
    public static final long STARVED = UNSOLICITED + 1;

    /** The time in a pong that ends {@link #STARVED}. */
    public static final long RECOVERED = UNSOLICITED + 2;

    /** An idle link sends a ping instead of every so many keep-alives, so that its round-trip time stays known. */
    public static final int KEEP_ALIVES_PER_PING = 10;

    /** A starved node pings this many times less often. It still answers the pings of its peer. */
    private static final int STARVED_PING_FACTOR = 16;

    /** While either end is starved, both add this many times dead-after to their timeouts. */
    private static final int STARVED_TIMEOUTS = 4;

    /** Congestion adds at most this many times dead-after to the time after which a link is closed. */
    private static final int CONGESTED_TIMEOUTS = 4;

    /** Delayed acknowledgements raise the round-trip time of a healthy link by up to this much. */
    private static final long HEALTHY_QUEUE_NANOS = 50_000_000;

    /** A queue takes this many times longer if the link's rate collapses, or a segment is retransmitted four times. */
    private static final int QUEUE_FACTOR = 16;

    /** Added for each observation with new packet loss. */
    private static final long LOSS_NANOS = 1_500_000_000;

    private static final long PATH_INTERVAL_NANOS = 900_000_000;

    /** The share of the allowance for congestion that remains after an observation. */
    private static final double CONGESTION_DECAY = 0.93;

    private final LivenessSettings settings;
    private final RttEstimate rtt;
    private long lastReceivedNanos;
    private long lastSentNanos;
    private long lastPingNanos;
    private final FalseAlarms falseAlarms = new FalseAlarms();
    private boolean suspect;
    private boolean dead;
    private boolean starved;
    private boolean peerStarved;

    /** The interval between keep-alives while the link is idle; 0 at the full rate. */
    private long keepAliveNanos;

    private long phaseNanos;
    private long keepAlives;

    /** What the peer's slower rate adds to the timeouts. */
    private long slackNanos;

    /** When the rate last changed. No ping was due before. */
    private long pacedNanos;

    private long pathDueNanos;
    private long lossCount;
    private long congestionNanos;
    private long heardElsewhereNanos;

    /** A link that opens now; the handshake counts as bytes received and sent. The first wake-up sends a ping. */
    public LinkLiveness(LivenessSettings settings, long nowNanos) {
        this.settings = settings;
        this.rtt = new RttEstimate(settings.rttWindow());
        this.lastReceivedNanos = nowNanos;
        this.lastSentNanos = nowNanos - settings.pingAfterNanos();
        this.lastPingNanos = lastSentNanos;
        this.pacedNanos = nowNanos;
        this.pathDueNanos = nowNanos;
        this.heardElsewhereNanos = nowNanos;
    }

    /**
     * Changes the rate, which the owners of both ends must have agreed on. After a return to the full rate, the longer
     * timeouts apply until the peer has answered a ping, so that both neighbours of a frozen node suspect it together.
     *
     * @param intervalNanos between the keep-alives of an idle link; at most ping-after, such as 0, for the full rate
     * @param newPhaseNanos any number; links with the same one send their keep-alives at the same instants
     */
    public void pace(long nowNanos, long intervalNanos, long newPhaseNanos) {
        keepAliveNanos = intervalNanos > settings.pingAfterNanos() ? intervalNanos : 0;
        phaseNanos = newPhaseNanos;
        pacedNanos = nowNanos;
        if (keepAliveNanos > 0) {
            if (keepAliveNanos - settings.pingAfterNanos() < slackNanos && !suspect) {
                // The silence so far was allowed.
                received(nowNanos);
            }
            slackNanos = keepAliveNanos - settings.pingAfterNanos();
        }
    }

    /** Sets whether this node is short of CPU time. Returns whether that has changed; the host then sends {@link #STARVED} or {@link #RECOVERED}. */
    public boolean starved(long nowNanos, boolean nowStarved) {
        boolean changed = starved != nowStarved;
        if (changed && starved && !suspect) {
            // The silence so far was allowed.
            resume(nowNanos);
        }
        starved = nowStarved;
        return changed;
    }

    /** Whether the peer has announced that it is short of CPU time. */
    public boolean isPeerStarved() {
        return peerStarved;
    }

    /** The interval between keep-alives in nanoseconds; 0 at the full rate. */
    public long keepAliveNanos() {
        return keepAliveNanos;
    }

    /** Whether this end has returned to the full rate, and the peer has yet to confirm it. */
    public boolean isWaking() {
        return keepAliveNanos == 0 && slackNanos > 0;
    }

    /** Continues after a time in which the host deliberately skipped {@link #due}, because it knew the peer was alive. */
    public void resume(long nowNanos) {
        received(nowNanos);
        pacedNanos = nowNanos;
    }

    /**
     * Some bytes came from the peer.
     *
     * @param atNanos when; may lie in the past, the newest counts
     */
    public void received(long atNanos) {
        if (atNanos - lastReceivedNanos > 0) {
            lastReceivedNanos = atNanos;
        }
    }

    /** Whether {@link #path} should be called: about once a second. */
    boolean isPathDue(long nowNanos) {
        return nowNanos - pathDueNanos >= 0;
    }

    /**
     * Reports the kernel's view of the path. Queueing and packet loss postpone {@link Action#GIVE_UP}.
     *
     * @param queueNanos the round-trip time above its minimum
     * @param totalLossCount grows with packet loss in either direction
     */
    void path(long nowNanos, long queueNanos, long totalLossCount) {
        long remainingNanos =
                (long) (CONGESTION_DECAY * congestionNanos) + (totalLossCount > lossCount ? LOSS_NANOS : 0);
        congestionNanos = Math.min(
                congestionNanosMax(), Math.max(remainingNanos, QUEUE_FACTOR * (queueNanos - HEALTHY_QUEUE_NANOS)));
        lossCount = totalLossCount;
        pathDueNanos = nowNanos + PATH_INTERVAL_NANOS;
    }

    /** Bytes of the same peer arrived on another link, so those of this link may be queued behind them. Postpones {@link Action#GIVE_UP}. */
    void heardElsewhere(long atNanos) {
        heardElsewhereNanos = later(heardElsewhereNanos, atNanos);
    }

    /** Some bytes, a ping or anything else, were handed to the socket. */
    public void sent(long nowNanos) {
        lastSentNanos = nowNanos;
    }

    /**
     * A pong came back.
     *
     * @param pingedNanos the time that the ping carried, echoed by the peer; a time that cannot be is ignored
     * @return the round trip time, empty if it was ignored
     */
    public OptionalLong ponged(long nowNanos, long pingedNanos) {
        if (pingedNanos == STARVED || pingedNanos == RECOVERED) {
            peerStarved = pingedNanos == STARVED;
            return OptionalLong.empty();
        }
        long sample = nowNanos - pingedNanos;
        if (pingedNanos == UNSOLICITED || sample <= 0 || pingedNanos - lastPingNanos > 0) {
            return OptionalLong.empty();
        }
        if (isWaking() && pingedNanos - pacedNanos >= 0) {
            received(nowNanos);
            slackNanos = 0;
        }
        rtt.add(sample);
        return OptionalLong.of(sample);
    }

    /** Smallest recent round trip time; empty before the first pong. */
    public OptionalLong rttNanos() {
        return rtt.isKnown() ? OptionalLong.of(rtt.minNanos()) : OptionalLong.empty();
    }

    /** Whether the link is suspect now. */
    public boolean suspect() {
        return suspect;
    }

    /** What is due now, in order. To be called at {@link #nextWakeNanos}, or at any other time, as often as one likes. */
    public List<Action> due(long nowNanos) {
        if (dead) {
            return List.of();
        }
        forgiveOwnStall(nowNanos);
        long silence = nowNanos - lastReceivedNanos;
        if (silence >= deadAfterNanos()) {
            dead = true;
            return List.of(Action.GIVE_UP);
        }
        List<Action> actions = new ArrayList<>(2);
        boolean suspectNow = silence >= suspectAfterNanos();
        falseAlarms.forget(nowNanos);
        if (suspectNow != suspect) {
            suspect = suspectNow;
            if (!suspectNow) {
                falseAlarms.add(nowNanos);
            }
            actions.add(suspectNow ? Action.SUSPECT : Action.RECOVER);
        }
        if (nowNanos - nextPingNanos() >= 0) {
            lastPingNanos = nowNanos;
            boolean keepAlive = keepAliveNanos > 0 && ++keepAlives % KEEP_ALIVES_PER_PING != 0;
            actions.add(keepAlive ? Action.KEEP_ALIVE : Action.PING);
        }
        return actions;
    }

    /** When {@link #due} will next have something to say if nothing is received or sent before. */
    public long nextWakeNanos() {
        long silent = lastReceivedNanos + (suspect ? deadAfterNanos() : suspectAfterNanos());
        long ping = nextPingNanos();
        return silent - ping < 0 ? silent : ping;
    }

    private void forgiveOwnStall(long nowNanos) {
        long lateNanos = nowNanos - nextWakeNanos();
        if (lateNanos > settings.pingAfterNanos()) {
            received(Math.min(nowNanos, lastReceivedNanos + lateNanos));
        }
        if (lateNanos > settings.suspectAfterNanos()) {
            // On an overloaded machine or network, the peer is probably as late as this node.
            falseAlarms.add(nowNanos);
        }
    }

    private long deadAfterNanos() {
        long congestedNanos = congestionNanos + Math.max(0, heardElsewhereNanos - lastReceivedNanos);
        return settings.deadAfterNanos() + allowanceNanos() + Math.min(congestionNanosMax(), congestedNanos);
    }

    private long congestionNanosMax() {
        return CONGESTED_TIMEOUTS * settings.deadAfterNanos();
    }

    private long allowanceNanos() {
        return slackNanos + (starved || peerStarved ? STARVED_TIMEOUTS * settings.deadAfterNanos() : 0);
    }

    /** Never above dead-after, so that a link with a long round trip is suspect at the latest when it is given up. */
    private long suspectAfterNanos() {
        long byRoundTrips = rtt.minNanos() * settings.suspectRoundTrips();
        long usual = Math.max(settings.suspectAfterNanos(), byRoundTrips);
        return Math.min(settings.deadAfterNanos(), falseAlarms.factor() * usual) + allowanceNanos();
    }

    private long nextPingNanos() {
        if (keepAliveNanos > 0) {
            long last = later(lastPingNanos, pacedNanos);
            if (starved) {
                return last + STARVED_PING_FACTOR * settings.pingAfterNanos();
            }
            return last + keepAliveNanos - Math.floorMod(last - phaseNanos, keepAliveNanos);
        }
        long lastAny = later(lastSentNanos, lastPingNanos);
        int factor = starved ? STARVED_PING_FACTOR : 1;
        long idle = lastAny + factor * settings.pingAfterNanos();
        long latest = lastPingNanos + factor * settings.pingEveryNanos();
        return later(pacedNanos, idle - latest < 0 ? idle : latest);
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }
}
