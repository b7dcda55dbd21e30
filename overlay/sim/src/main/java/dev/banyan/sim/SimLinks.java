package dev.banyan.sim;

import dev.banyan.overlay.net.link.LinkLiveness;
import dev.banyan.overlay.net.link.LivenessSettings;
import dev.banyan.tree.sim.SimEffect;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the open links of one simulated node and detects their failure, as the Netty handlers do for a real node.
 *
 * <p>On a quiescent network (one without faults or rate limits), a link <em>rests</em> once its round-trip time is known:
 * its pings are counted in the metrics, but not simulated. A link that is suspect, or has just left idle mode (in which
 * infrequent keep-alives replace pings), rests only after the peer has responded.
 */
final class SimLinks {
    /** The component that uses a link. It is notified of changes in the link's liveness. */
    interface Owner {
        /** The minimum of the recently measured round-trip times has changed. */
        void rttChanged(long link, long nanos);

        /** The peer has become suspect because of its silence, or is no longer suspect because it has sent data. */
        void suspected(long link, boolean suspected);

        /** The link was closed because it was silent for too long. */
        void timedOut(long link);
    }

    /** A representative ping, which the traffic metrics count in place of the skipped pings. */
    private static final SimWire.Ping SAMPLE_PING = new SimWire.Ping(0, false);

    private static final double SECOND_NANOS = 1e9;

    private static final class LinkState {
        final long link;
        final Owner owner;
        final LinkLiveness liveness;
        long reportedRttNanos;
        boolean resting;

        LinkState(long link, Owner owner, LinkLiveness liveness) {
            this.link = link;
            this.owner = owner;
            this.liveness = liveness;
        }
    }

    private final SimShell shell;
    private final LivenessSettings settings;
    /** The open links in the order of their opening. There are few, so a linear search suffices. */
    private final List<LinkState> openLinks = new ArrayList<>(4);

    private final BooleanSupplier networkQuiescent;
    /** Whether the rate of skipped pings must be recomputed, because the resting links may have changed. */
    private boolean restingLinksChanged;

    private double skippedPingsPerSecond;
    /** The cached earliest deadline of the links that are not resting; stale if {@link #wakeStale} is set. */
    private long wakeNanos = Long.MAX_VALUE;

    private boolean wakeStale;

    SimLinks(SimShell shell, LivenessSettings settings, BooleanSupplier networkQuiescent) {
        this.shell = shell;
        this.settings = settings;
        this.networkQuiescent = networkQuiescent;
    }

    void opened(long link, Owner owner) {
        wakeStale = true;
        openLinks.add(new LinkState(link, owner, new LinkLiveness(settings, shell.now())));
    }

    /** Closes a link that is open or being dialled. */
    void close(long link, String reason) {
        closed(link);
        shell.addEffect(new SimEffect.CloseLink(link, reason));
    }

    /** Forgets a link that has been closed by the peer or by a fault. */
    void closed(long link) {
        if (openLinks.removeIf(state -> state.link == link)) {
            restingLinksChanged = true;
            wakeStale = true;
        }
    }

    void send(long link, Object message, int bytes) {
        LinkState state = find(link);
        if (state != null) {
            state.liveness.sent(shell.now());
            wakeStale = true;
            shell.addEffect(new SimEffect.SendOnLink(link, message, bytes));
        }
    }

    /** See {@link LinkLiveness#setKeepAlive}. */
    void setKeepAlive(long link, long keepAliveNanos) {
        LinkState state = find(link);
        if (state != null) {
            state.liveness.setKeepAlive(shell.now(), keepAliveNanos, new SplittableRandom(shell.id.digest()).nextInt());
            if (state.resting && state.liveness.isLeavingIdle()) {
                state.resting = false;
                state.liveness.restartTimers(shell.now());
            }
            restingLinksChanged = true;
            wakeStale = true;
        }
    }

    /** Whether the link is resting, which implies that the network neither loses nor holds back its messages. */
    boolean isResting(long link) {
        LinkState state = find(link);
        return state != null && state.resting;
    }

    void received(long link) {
        LinkState state = find(link);
        if (state != null) {
            state.liveness.received(shell.now());
            wakeStale = true;
        }
    }

    void pingReceived(long link, SimWire.Ping ping) {
        LinkState state = find(link);
        if (state == null) {
            return;
        }
        wakeStale = true;
        if (!ping.echo()) {
            send(link, new SimWire.Ping(ping.sentNanos(), true), SimWire.Ping.BYTES);
        } else if (state.liveness.onPong(shell.now(), ping.sentNanos()).isPresent()) {
            long rtt = state.liveness.rttNanos().orElse(0);
            if (rtt != state.reportedRttNanos) {
                state.reportedRttNanos = rtt;
                state.owner.rttChanged(link, rtt);
            }
        }
    }

    /** Resumes pings when the network stops being quiescent, as if resting links had received data until now. */
    void resumePings(long nowNanos) {
        for (LinkState state : openLinks) {
            if (state.resting) {
                state.resting = false;
                restingLinksChanged = true;
                wakeStale = true;
                state.liveness.restartTimers(nowNanos);
            }
        }
    }

    void tick() {
        if (nextWakeNanos() <= shell.now()) {
            checkLiveness();
        }
        if (restingLinksChanged) {
            restingLinksChanged = false;
            reportSkippedPingRate();
        }
    }

    private void reportSkippedPingRate() {
        double perSecond = 0;
        for (int i = 0; i < openLinks.size(); i++) {
            perSecond += openLinks.get(i).resting
                    ? framesPerSecond(openLinks.get(i).liveness.keepAliveNanos())
                    : 0;
        }
        if (perSecond != skippedPingsPerSecond) {
            skippedPingsPerSecond = perSecond;
            shell.addEffect(new SimEffect.SendSteadily(SAMPLE_PING, SimWire.Ping.BYTES, perSecond));
        }
    }

    /**
     * Returns the frames per second that one end of a resting link would send.
     *
     * <p>If {@code keepAliveNanos} is positive, an end sends one keep-alive per interval, plus replies to the peer's
     * occasional pings. Otherwise both ends ping. An end pings after it has sent nothing for {@code ping-after}, and at
     * least once per {@code ping-every}. The parent in the tree regularly sends heartbeats, so it pings only once per
     * {@code ping-every}. The child has nothing else to send, so it pings once per {@code ping-after}. Each end also
     * replies to the other's pings, so each sends at the sum of both rates.
     */
    private double framesPerSecond(long keepAliveNanos) {
        return keepAliveNanos > 0
                ? SECOND_NANOS / keepAliveNanos * (1 + 1.0 / LinkLiveness.KEEP_ALIVES_PER_PING)
                : SECOND_NANOS / settings.pingEveryNanos() + SECOND_NANOS / settings.pingAfterNanos();
    }

    private void checkLiveness() {
        wakeStale = true;
        for (LinkState state : List.copyOf(openLinks)) {
            if (!state.resting && state.liveness.nextWakeNanos() <= shell.now()) {
                for (LinkLiveness.Action action : state.liveness.takeDueActions(shell.now())) {
                    applyAction(state, action);
                }
            }
        }
    }

    private void applyAction(LinkState state, LinkLiveness.Action action) {
        switch (action) {
            case PING -> restOrPing(state, false);
            case KEEP_ALIVE -> restOrPing(state, true);
            case SUSPECT -> state.owner.suspected(state.link, true);
            case RECOVER -> state.owner.suspected(state.link, false);
            case GIVE_UP -> {
                close(state.link, "silent");
                state.owner.timedOut(state.link);
            }
        }
    }

    private void restOrPing(LinkState state, boolean keepAlive) {
        if (state.reportedRttNanos > 0
                && !state.liveness.suspect()
                && !state.liveness.isLeavingIdle()
                && networkQuiescent.getAsBoolean()) {
            state.resting = true;
            restingLinksChanged = true;
        } else if (keepAlive && !networkQuiescent.getAsBoolean()) {
            send(state.link, new SimWire.Ping(LinkLiveness.UNSOLICITED, true), SimWire.Ping.BYTES);
        } else {
            // On a quiescent network, a keep-alive is replaced with a ping. The other end may be resting, in which case
            // it sends only replies. This end would otherwise receive nothing, and suspect the peer.
            send(state.link, new SimWire.Ping(shell.now(), false), SimWire.Ping.BYTES);
        }
    }

    long nextWakeNanos() {
        if (wakeStale) {
            wakeStale = false;
            wakeNanos = earliestWakeNanos();
        }
        return wakeNanos;
    }

    private long earliestWakeNanos() {
        long next = Long.MAX_VALUE;
        for (int i = 0; i < openLinks.size(); i++) {
            LinkState state = openLinks.get(i);
            if (!state.resting) {
                next = Math.min(next, state.liveness.nextWakeNanos());
            }
        }
        return next;
    }

    private @Nullable LinkState find(long link) {
        for (int i = 0; i < openLinks.size(); i++) {
            LinkState state = openLinks.get(i);
            if (state.link == link) {
                return state;
            }
        }
        return null;
    }
}
