package dev.banyan.overlay.files.fetch.core;

import dev.banyan.overlay.engine.bulk.coordinator.Bundle;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * One node's attempt to get all parts of a {@link Bundle}, as a pure state machine. The node receives the parts from a member,
 * or gets the bundle's lease (the right to supply it to the group) and downloads each part when a client requests that part.
 * Parts that are still missing at the end become ordinary downloads. Times are monotonic.
 */
public final class BundleJob {
    /** The longest wait for a lease or a transfer, and then for the end of that transfer. */
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** An unused lease is given back after this time, because other members may be waiting for its parts. */
    static final Duration LEASE_IDLE_MAX = Duration.ofMillis(1500);

    /**
     * No download starts once the lease has been held this long, because other members get no part until the lease
     * ends, and they wait only for {@link #TIMEOUT}.
     */
    static final Duration LEASE_MAX = Duration.ofSeconds(3);

    public enum Phase {
        /** The group has not responded, or another member holds the lease. */
        CLAIMING,
        /** This node holds the lease. */
        LEASED,
        /** A transfer delivers the parts. */
        RECEIVING,
        /** No further download starts. */
        ENDED,
        /** No lease or transfer came, or the transfer did not end, within {@link BundleJob#TIMEOUT}. */
        TIMED_OUT
    }

    private final Set<String> missingParts = new TreeSet<>();
    private final Set<String> downloadingParts = new TreeSet<>();
    private Phase phase = Phase.CLAIMING;
    private long deadlineNanos;
    private long leasedAtNanos;
    private long leaseEpoch;

    public BundleJob(List<Bundle.Part> parts, long nowNanos) {
        parts.forEach(part -> missingParts.add(part.key()));
        deadlineNanos = nowNanos + TIMEOUT.toNanos();
    }

    public Phase phase() {
        return phase;
    }

    /** Returns the epoch of the lease; 0 if this node has not had it. */
    public long leaseEpoch() {
        return leaseEpoch;
    }

    /** Returns whether nothing more will arrive, so that the lease can be given back. */
    public boolean isOver() {
        return (phase == Phase.ENDED || phase == Phase.TIMED_OUT) && downloadingParts.isEmpty();
    }

    public boolean isComplete() {
        return missingParts.isEmpty();
    }

    /** The group has granted the lease. The lease is given back at the end even if it came too late to be used. */
    public void onLeaseGranted(long epoch, long nowNanos) {
        leaseEpoch = epoch;
        if (phase == Phase.CLAIMING) {
            phase = Phase.LEASED;
            leasedAtNanos = nowNanos;
            deadlineNanos = nowNanos + LEASE_IDLE_MAX.toNanos();
        }
    }

    /** A transfer is about to deliver the bundle. Returns whether to unpack it. */
    public boolean onBundleAvailable(long nowNanos) {
        if (phase != Phase.CLAIMING) {
            return false;
        }
        phase = Phase.RECEIVING;
        deadlineNanos = nowNanos + TIMEOUT.toNanos();
        return true;
    }

    /** Returns whether the caller is to download the part. If so, it must afterwards call {@link #onPartFinished}. */
    public boolean tryBeginDownload(String part) {
        return phase == Phase.LEASED && missingParts.contains(part) && downloadingParts.add(part);
    }

    /** The download or unpacking of a part has ended, successfully if {@code isStored}. */
    public void onPartFinished(String part, boolean isStored, long nowNanos) {
        downloadingParts.remove(part);
        if (isStored) {
            missingParts.remove(part);
        }
        if (missingParts.isEmpty() || (phase == Phase.LEASED && !isStored)) {
            end();
        } else if (phase == Phase.LEASED) {
            deadlineNanos = nowNanos + LEASE_IDLE_MAX.toNanos();
        }
    }

    /** A client needs the part without downloading it under the lease. Returns whether the client must wait before reading the cache. */
    public boolean onPartNeeded(String part) {
        if (phase == Phase.LEASED && missingParts.contains(part) && !downloadingParts.contains(part)) {
            // End the lease, because it would block the client's ordinary download of this part.
            end();
        }
        return downloadingParts.contains(part)
                || (missingParts.contains(part) && (phase == Phase.CLAIMING || phase == Phase.RECEIVING));
    }

    /** Applies the deadlines. */
    public void tick(long nowNanos) {
        if (phase == Phase.LEASED && nowNanos - leasedAtNanos >= LEASE_MAX.toNanos()) {
            end();
        } else if (nowNanos - deadlineNanos >= 0 && downloadingParts.isEmpty() && !isOver()) {
            phase = phase == Phase.LEASED ? Phase.ENDED : Phase.TIMED_OUT;
        }
    }

    /** Gives up the parts that are not being downloaded. */
    public void end() {
        phase = phase == Phase.TIMED_OUT ? phase : Phase.ENDED;
    }
}
