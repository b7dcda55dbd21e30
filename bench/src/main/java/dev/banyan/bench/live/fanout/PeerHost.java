package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.banyan.bench.harness.Await;
import dev.banyan.bench.harness.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Holds the {@link Peer} of one {@link Worker} of {@code bench fanout}, and drives it as the publisher or as a subscriber. */
final class PeerHost implements Worker.WithChildren {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** A message that has not arrived this long after the publisher stopped counts as lost. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    /** The results of {@link Peer#open} and {@link Peer#busyWhenIdle}. */
    record Opened(JsonNode contact, boolean busyWhenIdle) {}

    private final Tally tally = new Tally(this::recordProgress);
    private @Nullable Peer peer;
    private @Nullable Publisher publisher;
    /** Where a subscriber records its progress for the publisher's flow control; null on the publisher. */
    private volatile @Nullable Positions positions;

    private int subscriberIndex;

    /** @param publisherContact how to reach the publisher; null on the publisher, or if all peers start at once */
    Opened open(String peerClass, Peer.Setup setup, Path positionsFile, @Nullable JsonNode publisherContact)
            throws Exception {
        Peer newPeer = Peer.create(peerClass);
        peer = newPeer;
        subscriberIndex = setup.index() - 1;
        Positions sharedPositions = Positions.open(positionsFile, setup.subscribers());
        positions = setup.publishes() ? null : sharedPositions;
        JsonNode contact =
                newPeer.open(setup, publisherContact == null ? MissingNode.getInstance() : publisherContact, tally);
        if (setup.publishes()) {
            publisher = new Publisher(newPeer, setup.sizeBytes(), sharedPositions);
        }
        return new Opened(contact, newPeer.busyWhenIdle());
    }

    private void recordProgress(long nextNumber) {
        Positions sharedPositions = positions;
        if (sharedPositions != null) {
            sharedPositions.set(subscriberIndex, nextNumber);
        }
    }

    Tally tally() {
        return tally;
    }

    /** Like {@link #tally}, but throws the exception that stopped the publisher, if any. */
    Tally checkedTally() throws Exception {
        if (publisher != null) {
            publisher.throwIfFailed();
        }
        return tally;
    }

    /** Waits for the last message ({@code end - 1}) or the timeout; counts lost, repeated and reordered messages. */
    Tally.Anomalies drain(long end) {
        Await.until(DRAIN_TIMEOUT, POLL_INTERVAL, () -> tally.hasReached(end));
        return tally.anomalies(end);
    }

    Peer peer() {
        return Objects.requireNonNull(peer, "not open");
    }

    Publisher publisher() {
        return Objects.requireNonNull(publisher, "not the publisher");
    }

    @Override
    public long childCpuNanos() {
        return peer == null ? 0 : peer.childCpuNanos();
    }
}
