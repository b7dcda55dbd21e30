package dev.banyan.overlay.net.link;

import dev.banyan.tree.latency.FalseAlarms;
import dev.banyan.tree.latency.RttEstimate;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The failure detector of one end of a link: decides when to ping, when to suspect the peer and when to close. A state
 * machine without I/O that is given the current time and returns actions. The caller performs them. Not thread-safe.
 *
 * <p>The peer is suspected after it has been silent for {@code suspect-after}, and the link is closed after
 * {@code dead-after} ({@link LivenessSettings}). Any received byte ends a silence, even within a frame, so a long frame
 * on a slow link causes no suspicion. For this purpose, pings merely ensure that there is traffic. At the full rate, a
 * link pings when it has sent nothing for {@code ping-after}, and at least once per {@code ping-every}. An idle link
 * sends less frequent keep-alives instead ({@link #setKeepAlive}).
 *
 * <p>After a pause of this process (garbage collection, suspension), the peer's bytes are still unread in the kernel.
 * If {@link #takeDueActions} is called late, the delay therefore does not count as the peer's silence.
 *
 * <p>Congestion does not postpone suspicion, but it postpones closing the link: see {@link #reportCongestion} and
 * {@link #receivedOnOtherLink}.
 *
 * <p>Times are in nanoseconds of one monotonic clock and never decrease.
 */
public final class LinkLiveness {
    /** An action that the caller must perform. */
    public enum Action {
        /** Send a ping that carries the time given to {@link #takeDueActions}, and report it with {@link #sent}. */
        PING,
        /** Send a pong that carries {@link #UNSOLICITED}, and report it with {@link #sent}. Only on an idle link. */
        KEEP_ALIVE,
        /** Notify the link's owner that the peer may have failed. */
        SUSPECT,
        /** Notify the link's owner that the peer is no longer suspect. */
        RECOVER,
        /** Close the link. No further action follows. */
        GIVE_UP
    }

    /** The timestamp of a pong that answers no ping, and only shows that the sender is alive. */
    public static final long UNSOLICITED = Long.MIN_VALUE;

    /** The timestamp of a pong by which a node announces that it is short of CPU time. */
    public static final long STARVED = UNSOLICITED + 1;

    /** The timestamp of a pong by which a node announces that it is no longer {@link #STARVED}. */
    public static final long NO_LONGER_STARVED = UNSOLICITED + 2;

    /** An idle link replaces one in this many keep-alives with a ping, so that its round-trip time stays known. */
    public static final int KEEP_ALIVES_PER_PING = 10;

    /** A starved node pings this many times less often. It still answers the pings of its peer. */
    private static final int STARVED_PING_FACTOR = 16;

    /** While either end is starved, both ends lengthen their timeouts by this multiple of {@code dead-after}. */
    private static final int STARVED_TIMEOUT_FACTOR = 4;

    /** The largest allowance for congestion that is added to {@code dead-after}, as a multiple of that setting. */
    private static final int CONGESTED_TIMEOUT_FACTOR = 4;

    /** Delayed acknowledgements raise the round-trip time of a healthy link by up to this much. */
    private static final long HEALTHY_QUEUE_NANOS = 50_000_000;

    /**
     * The allowance for congestion as a multiple of the queueing delay. The delay can grow by this factor if the link's
     * rate collapses, or if a segment is retransmitted four times with exponential backoff.
     */
    private static final int QUEUE_FACTOR = 16;

    /** Added to the allowance for congestion by each call of {@link #reportCongestion} that reports new packet loss. */
    private static final long LOSS_ALLOWANCE_NANOS = 1_500_000_000;

    private static final long CONGESTION_REPORT_INTERVAL_NANOS = 900_000_000;

    /** The fraction of the allowance for congestion that each call of {@link #reportCongestion} carries over. */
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
    private long keepAliveCount;

    /** The time added to the timeouts because the peer sends keep-alives instead of pings. */
    private long idleAllowanceNanos;

    /** The time of the last call of {@link #setKeepAlive} or {@link #restartTimers}. No ping is due before this time. */
    private long timersRestartedNanos;

    private long nextReportNanos;
    private long lossCount;
    private long congestionAllowanceNanos;
    private long otherLinkReadNanos;

    /** Creates the detector of a new link. The handshake counts as received bytes, and a ping is due at once. */
    public LinkLiveness(LivenessSettings settings, long nowNanos) {
        this.settings = settings;
        this.rtt = new RttEstimate(settings.rttWindow());
        this.lastReceivedNanos = nowNanos;
        this.lastSentNanos = nowNanos - settings.pingAfterNanos();
        this.lastPingNanos = lastSentNanos;
        this.timersRestartedNanos = nowNanos;
        this.nextReportNanos = nowNanos;
        this.otherLinkReadNanos = nowNanos;
    }

    /**
     * Changes the ping rate. Both ends must have agreed on the change. After a return to the full rate, the longer
     * timeouts of the idle link still apply until the peer has answered a ping that was sent after the change.
     *
     * @param intervalNanos the interval between the keep-alives of an idle link; a value up to {@code ping-after}, such
     *     as 0, selects the full rate
     * @param newPhaseNanos any number; links with the same phase send their keep-alives at the same instants
     */
    public void setKeepAlive(long nowNanos, long intervalNanos, long newPhaseNanos) {
        keepAliveNanos = intervalNanos > settings.pingAfterNanos() ? intervalNanos : 0;
        phaseNanos = newPhaseNanos;
        timersRestartedNanos = nowNanos;
        if (keepAliveNanos > 0) {
            if (keepAliveNanos - settings.pingAfterNanos() < idleAllowanceNanos && !suspect) {
                // The timeout is about to shrink. Measure the peer's silence from now, because the silence so far was
                // acceptable under the longer timeout.
                received(nowNanos);
            }
            idleAllowanceNanos = keepAliveNanos - settings.pingAfterNanos();
        }
    }

    /**
     * Sets whether this node is short of CPU time. If that changed, returns true, and the caller must send a pong that
     * carries {@link #STARVED} or {@link #NO_LONGER_STARVED}.
     */
    public boolean setStarved(long nowNanos, boolean nowStarved) {
        boolean changed = starved != nowStarved;
        if (changed && starved && !suspect) {
            // The timeout is about to shrink. Measure the peer's silence from now, because the silence so far was
            // acceptable under the longer timeout.
            restartTimers(nowNanos);
        }
        starved = nowStarved;
        return changed;
    }

    public boolean isPeerStarved() {
        return peerStarved;
    }

    /** The interval between keep-alives in nanoseconds; 0 at the full rate. */
    public long keepAliveNanos() {
        return keepAliveNanos;
    }

    /** Whether this end has returned to the full rate, and the peer has not yet answered a ping sent since then. */
    public boolean isLeavingIdle() {
        return keepAliveNanos == 0 && idleAllowanceNanos > 0;
    }

    /**
     * Restarts the silence and ping timers. Call this after deliberately skipping {@link #takeDueActions} for a while because
     * the peer was known to be alive.
     */
    public void restartTimers(long nowNanos) {
        received(nowNanos);
        timersRestartedNanos = nowNanos;
    }

    /** Records that bytes arrived from the peer, unless a later time has been recorded. */
    public void received(long atNanos) {
        if (atNanos - lastReceivedNanos > 0) {
            lastReceivedNanos = atNanos;
        }
    }

    /** Whether the next call of {@link #reportCongestion} is due. Calls are due about once a second. */
    boolean isCongestionReportDue(long nowNanos) {
        return nowNanos - nextReportNanos >= 0;
    }

    /**
     * Reports the kernel's view of the path. Queueing and packet loss postpone {@link Action#GIVE_UP}.
     *
     * @param queueNanos the round-trip time above its minimum
     * @param totalLossCount grows with packet loss in either direction
     */
    void reportCongestion(long nowNanos, long queueNanos, long totalLossCount) {
        long remainingNanos = (long) (CONGESTION_DECAY * congestionAllowanceNanos)
                + (totalLossCount > lossCount ? LOSS_ALLOWANCE_NANOS : 0);
        congestionAllowanceNanos = Math.min(
                congestionNanosMax(), Math.max(remainingNanos, QUEUE_FACTOR * (queueNanos - HEALTHY_QUEUE_NANOS)));
        lossCount = totalLossCount;
        nextReportNanos = nowNanos + CONGESTION_REPORT_INTERVAL_NANOS;
    }

    /**
     * Records that bytes from the same peer arrived on another link. The peer is therefore alive, and its bytes for
     * this link may be queued behind that traffic. Postpones {@link Action#GIVE_UP}.
     */
    void receivedOnOtherLink(long atNanos) {
        otherLinkReadNanos = later(otherLinkReadNanos, atNanos);
    }

    /** Records that bytes, such as a ping, were written to the socket. */
    public void sent(long nowNanos) {
        lastSentNanos = nowNanos;
    }

    /**
     * Processes a pong.
     *
     * @param pingedNanos the ping's timestamp as echoed by the peer, or one of the special timestamps; an impossible
     *     value is ignored
     * @return the round-trip time; empty if the pong yields no sample
     */
    public OptionalLong onPong(long nowNanos, long pingedNanos) {
        if (pingedNanos == STARVED || pingedNanos == NO_LONGER_STARVED) {
            peerStarved = pingedNanos == STARVED;
            return OptionalLong.empty();
        }
        long sample = nowNanos - pingedNanos;
        if (pingedNanos == UNSOLICITED || sample <= 0 || pingedNanos - lastPingNanos > 0) {
            return OptionalLong.empty();
        }
        if (isLeavingIdle() && pingedNanos - timersRestartedNanos >= 0) {
            received(nowNanos);
            idleAllowanceNanos = 0;
        }
        rtt.add(sample);
        return OptionalLong.of(sample);
    }

    /** Smallest recent round trip time; empty before the first pong. */
    public OptionalLong rttNanos() {
        return rtt.isKnown() ? OptionalLong.of(rtt.minNanos()) : OptionalLong.empty();
    }

    public boolean suspect() {
        return suspect;
    }

    /** Returns the actions that are due, in order. Must be called at {@link #nextWakeNanos}, and may also be called earlier. */
    public List<Action> takeDueActions(long nowNanos) {
        if (dead) {
            return List.of();
        }
        discountOwnStall(nowNanos);
        long silence = nowNanos - lastReceivedNanos;
        if (silence >= deadAfterNanos()) {
            dead = true;
            return List.of(Action.GIVE_UP);
        }
        List<Action> actions = new ArrayList<>(2);
        boolean suspectNow = silence >= suspectAfterNanos();
        falseAlarms.resetIfQuiet(nowNanos);
        if (suspectNow != suspect) {
            suspect = suspectNow;
            if (!suspectNow) {
                falseAlarms.add(nowNanos);
            }
            actions.add(suspectNow ? Action.SUSPECT : Action.RECOVER);
        }
        if (nowNanos - nextPingNanos() >= 0) {
            lastPingNanos = nowNanos;
            boolean keepAlive = keepAliveNanos > 0 && ++keepAliveCount % KEEP_ALIVES_PER_PING != 0;
            actions.add(keepAlive ? Action.KEEP_ALIVE : Action.PING);
        }
        return List.copyOf(actions);
    }

    /** The time at which {@link #takeDueActions} next returns an action, unless bytes are received or sent first. */
    public long nextWakeNanos() {
        long silenceDeadline = lastReceivedNanos + (suspect ? deadAfterNanos() : suspectAfterNanos());
        long ping = nextPingNanos();
        return silenceDeadline - ping < 0 ? silenceDeadline : ping;
    }

    private void discountOwnStall(long nowNanos) {
        long lateNanos = nowNanos - nextWakeNanos();
        if (lateNanos > settings.pingAfterNanos()) {
            received(Math.min(nowNanos, lastReceivedNanos + lateNanos));
        }
        if (lateNanos > settings.suspectAfterNanos()) {
            // This node was stalled for long enough to be suspected. On an overloaded machine or network, the peer is
            // probably stalled too, so count a false alarm, which lengthens the silence needed for suspicion.
            falseAlarms.add(nowNanos);
        }
    }

    private long deadAfterNanos() {
        long congestedNanos = congestionAllowanceNanos + Math.max(0, otherLinkReadNanos - lastReceivedNanos);
        return settings.deadAfterNanos() + extraTimeoutNanos() + Math.min(congestionNanosMax(), congestedNanos);
    }

    private long congestionNanosMax() {
        return CONGESTED_TIMEOUT_FACTOR * settings.deadAfterNanos();
    }

    private long extraTimeoutNanos() {
        return idleAllowanceNanos + (starved || peerStarved ? STARVED_TIMEOUT_FACTOR * settings.deadAfterNanos() : 0);
    }

    /**
     * Returns the length of the silence after which the link is suspect. It is capped at {@code dead-after}, plus the
     * extra time for an idle link or a starved node. A link with a long round trip therefore becomes suspect no later
     * than it is closed.
     */
    private long suspectAfterNanos() {
        long byRoundTrips = rtt.minNanos() * settings.suspectRoundTrips();
        long baseTimeoutNanos = Math.max(settings.suspectAfterNanos(), byRoundTrips);
        return Math.min(settings.deadAfterNanos(), falseAlarms.factor() * baseTimeoutNanos) + extraTimeoutNanos();
    }

    private long nextPingNanos() {
        if (keepAliveNanos > 0) {
            long last = later(lastPingNanos, timersRestartedNanos);
            if (starved) {
                return last + STARVED_PING_FACTOR * settings.pingAfterNanos();
            }
            return last + keepAliveNanos - Math.floorMod(last - phaseNanos, keepAliveNanos);
        }
        long lastAny = later(lastSentNanos, lastPingNanos);
        int factor = starved ? STARVED_PING_FACTOR : 1;
        long afterSilenceNanos = lastAny + factor * settings.pingAfterNanos();
        long periodicNanos = lastPingNanos + factor * settings.pingEveryNanos();
        return later(timersRestartedNanos, afterSilenceNanos - periodicNanos < 0 ? afterSilenceNanos : periodicNanos);
    }

    private static long later(long oneNanos, long otherNanos) {
        return oneNanos - otherNanos > 0 ? oneNanos : otherNanos;
    }
}
