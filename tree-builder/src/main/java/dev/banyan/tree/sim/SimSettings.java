package dev.banyan.tree.sim;

import dev.banyan.tree.config.Durations;
import java.time.Duration;

/**
 * The properties of the simulated network that are the same for all nodes.
 *
 * @param datagramLoss the probability that a datagram is lost; 0 to 1
 * @param linkLoss the probability that a link message must be retransmitted, which also delays the messages behind it;
 *     0 to 1
 * @param retransmitDelay the delay that a retransmission adds besides one round trip; 0 or more
 * @param jitterMax the upper bound of a uniformly random extra delay per message; 0 or more; jitter reorders neither
 *     the messages of one link nor the datagrams between two nodes
 * @param dialTimeout the time after which a dial fails if it was neither accepted nor refused; positive
 * @param linkBuffers the buffer limits of each link
 */
public record SimSettings(
        double datagramLoss,
        double linkLoss,
        Duration retransmitDelay,
        Duration jitterMax,
        Duration dialTimeout,
        LinkBuffers linkBuffers) {
    /** A healthy network. */
    public static final SimSettings DEFAULTS = new SimSettings(
            // Datagrams model the messages of mail links, which run over TCP and lose none on a healthy network.
            0,
            0,
            // The minimum retransmission timeout of Linux TCP.
            Duration.ofMillis(200),
            Duration.ZERO,
            Duration.ofSeconds(3),
            // The send buffer holds eight file chunks of the maximum size, 1 MiB. The window is the bandwidth-delay
            // product of 400 Mbit/s and a round trip of 300 ms, rounded up.
            new LinkBuffers(8 << 20, 256 << 10, 16 << 20, 4 << 10));

    public SimSettings {
        if (!(datagramLoss >= 0 && datagramLoss <= 1)) {
            throw new IllegalArgumentException("datagramLoss must be between 0 and 1, was " + datagramLoss);
        }
        if (!(linkLoss >= 0 && linkLoss <= 1)) {
            throw new IllegalArgumentException("linkLoss must be between 0 and 1, was " + linkLoss);
        }
        if (retransmitDelay.isNegative() || jitterMax.isNegative()) {
            throw new IllegalArgumentException("retransmitDelay and jitterMax must not be negative, were "
                    + Durations.format(retransmitDelay) + " and " + Durations.format(jitterMax));
        }
        if (!dialTimeout.isPositive()) {
            throw new IllegalArgumentException("dialTimeout must be positive, was " + Durations.format(dialTimeout));
        }
    }

    /**
     * The buffer limits of each direction of a link.
     *
     * @param sendBytes the capacity of the send buffer; positive
     * @param lowWaterBytes the level to which the send buffer must drain for a LinkDrained event; 0 or more, below
     *     {@code sendBytes}
     * @param windowBytes the maximum bytes in flight or unread at the receiver, beyond which the link stalls; positive
     * @param expressBytes the size up to which a message bypasses the nodes' rate limits; 0 or more. This models a real
     *     network, where a small packet does not wait for a large message of another connection. Such a message never
     *     overtakes messages on its own link.
     */
    public record LinkBuffers(long sendBytes, long lowWaterBytes, long windowBytes, int expressBytes) {
        public LinkBuffers {
            if (sendBytes <= 0 || windowBytes <= 0) {
                throw new IllegalArgumentException(
                        "sendBytes and windowBytes must be positive, were " + sendBytes + " and " + windowBytes);
            }
            if (lowWaterBytes < 0 || lowWaterBytes >= sendBytes) {
                throw new IllegalArgumentException("lowWaterBytes must be at least 0 and below sendBytes (" + sendBytes
                        + "), was " + lowWaterBytes);
            }
            if (expressBytes < 0) {
                throw new IllegalArgumentException("expressBytes must not be negative, was " + expressBytes);
            }
        }
    }

    /** Returns a copy with other loss probabilities. */
    public SimSettings withLoss(double newDatagramLoss, double newLinkLoss) {
        return new SimSettings(newDatagramLoss, newLinkLoss, retransmitDelay, jitterMax, dialTimeout, linkBuffers);
    }

    /** Returns a copy with another maximum jitter. */
    public SimSettings withJitterMax(Duration newJitterMax) {
        return new SimSettings(datagramLoss, linkLoss, retransmitDelay, newJitterMax, dialTimeout, linkBuffers);
    }

    /** Returns a copy with another dial timeout. */
    public SimSettings withDialTimeout(Duration newDialTimeout) {
        return new SimSettings(datagramLoss, linkLoss, retransmitDelay, jitterMax, newDialTimeout, linkBuffers);
    }

    /** Returns a copy with other buffer limits. */
    public SimSettings withLinkBuffers(LinkBuffers newLinkBuffers) {
        return new SimSettings(datagramLoss, linkLoss, retransmitDelay, jitterMax, dialTimeout, newLinkBuffers);
    }
}
